package assertion

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func line(fields string) string { return `{"antithesis_assert": {` + fields + "}}\n" }

func read(chunks ...string) (*Ledger, error) {
	l := &Ledger{}
	s := l.Open(Origin{Host: "n1", Node: 1})
	for _, chunk := range chunks {
		if _, err := io.WriteString(s, chunk); err != nil {
			return l, err
		}
	}
	return l, s.Close()
}

func summaryOf(t *testing.T, chunks ...string) Summary {
	t.Helper()
	l, err := read(chunks...)
	require.NoError(t, err)
	return l.Summary()
}

func TestTypes(t *testing.T) {
	for _, c := range []struct {
		fields string
		kind   Type
		status Status
	}{
		{`"condition": true`, Always, Held},
		{`"condition": false`, Always, Failed},
		{`"assert_type": "always", "must_hit": true, "hit": false, "condition": false`, Always, NeverReached},
		{`"assert_type": "always", "must_hit": false, "hit": true, "condition": false`, AlwaysOrUnreachable, Failed},
		{`"assert_type": "always", "must_hit": false, "hit": false`, AlwaysOrUnreachable, NeverReached},
		{`"assert_type": "sometimes", "condition": true`, Sometimes, Held},
		{`"assert_type": "sometimes", "condition": false`, Sometimes, NeverTrue},
		{`"assert_type": "sometimes", "hit": false, "condition": true`, Sometimes, NeverReached},
		{`"assert_type": "reachability", "must_hit": true`, Reachable, Held},
		{`"assert_type": "reachability", "must_hit": true, "hit": false, "condition": true`, Reachable, NeverReached},
		{`"assert_type": "reachability", "must_hit": false, "condition": true`, Unreachable, Failed},
		{`"assert_type": "reachability", "must_hit": false, "hit": false`, Unreachable, Held},
	} {
		l, err := read(line(`"message": "m", ` + c.fields))
		require.NoError(t, err, c.fields)
		tally := l.Summary().Tallies[0]
		require.Equal(t, c.kind, tally.Type, c.fields)
		require.Equal(t, c.status, tally.Status(), c.fields)
		require.Equal(t, c.status == Failed, len(l.Failures()) == 1, c.fields)
	}
}

func TestFailureText(t *testing.T) {
	l, err := read(line(`"message": "a\u001b{key}", "condition": false, "details": {"got": 1},` +
		`"location": {"file": "/src/main.go", "begin_line": 7}`))
	require.NoError(t, err)
	kind, fields := l.Failures()[0].Failure()
	require.Equal(t, `a\x1b{key}`, kind.Code)
	require.Equal(t, `always "a\\x1b{key}" is false on n1 at main.go:7: {"got":1}`, kind.Message(fields))
}

func TestNonFiniteNumbers(t *testing.T) {
	l, err := read(`{"antithesis_guidance": {"guidance_data": {"left":inf}}}`+"\n",
		line(`"message": "nan \" inf", "condition": false, "details": [NaN, -Infinity, -nan, inf, 1]`))
	require.NoError(t, err)
	require.Equal(t, `nan " inf`, l.Failures()[0].Message)
	require.Equal(t, `["NaN","-Infinity","-nan","inf",1]`, l.Failures()[0].Details)
	_, err = read(`{"event": "cut short at nan`)
	require.ErrorIs(t, err, ErrCutShort)
}

func TestLocationWithoutALine(t *testing.T) {
	for location, want := range map[string]string{`{"file": "a.sh"}`: "a.sh", `{"file": "file", "begin_line": 0}`: ""} {
		s := summaryOf(t, line(`"message": "m", "condition": true, "location": `+location))
		require.Equal(t, want, s.Tallies[0].Location)
	}
}

func TestFraming(t *testing.T) {
	failed := line(`"message": "m", "condition": false, "details": {"a": {}}`)
	bare := strings.TrimSpace(failed)
	for name, chunks := range map[string][]string{
		"single bytes":          strings.Split(failed, ""),
		"no newline":            {bare},
		"interleaved newlines":  {`{"event": {}}` + bare + "\n\n"},
		"BOM and CRLF":          {"\ufeff" + bare + "\r\n"},
		"after the SDK's lines": {`{"antithesis_sdk": {}}`, "\n", `{"antithesis_guidance": {"hit": true}}`, "\n", failed},
	} {
		l := &Ledger{}
		s := l.Open(Origin{})
		for _, chunk := range chunks {
			_, err := io.WriteString(s, chunk)
			require.NoError(t, err, name)
		}
		require.Len(t, l.Failures(), 1, "%s: it counts before the file is closed", name)
	}
}

func TestGoSDKBuildNoticeIsIgnored(t *testing.T) {
	require.True(t, summaryOf(t, line(`"message": "`+cgoNotice+`", "condition": false`)).IsZero())
}

func TestSetupComplete(t *testing.T) {
	l, err := read(`{"antithesis_setup": {"status": "complete", "details": null}}`)
	require.NoError(t, err)
	require.True(t, l.SetupComplete())
	require.False(t, l.EvaluatedOn("n1"))
}

func TestMalformedOutput(t *testing.T) {
	for _, c := range [][2]string{
		{"ok\n", "invalid character"},
		{"[1]\n", "expected a JSON object"},
		{"null\n", "expected a JSON object"},
		{"{\n", "single line"},
		{`{"message": "m", "condition": false}`, `the key "antithesis_assert"`},
		{`{"antithesis_asert": {"message": "m", "condition": false}}`, `the key "antithesis_assert"`},
		{`{"antithesis_assert": true}`, "antithesis_assert must be an object"},
		{`{"antithesis_setup": {"status": "done"}}`, `"complete"`},
		{line(`"condition": false`), "no message"},
		{line(`"message": "m", "conditon": false`), "no condition"},
		{line(`"message": "m", "condition": "false"`), "condition must be true or false"},
		{line(`"message": "m", "condition": 0`), "condition must be true or false"},
		{line(`"message": "m", "condition": true, "assert_type": "never"`), `assert_type is "never"`},
		{line(`"message": "m", "assert_type": "reachability"`), "needs must_hit"},
		{line(`"condition": true, "message": "` + strings.Repeat("m", maxMessage+1) + `"`), "put values in details"},
	} {
		_, err := read(c[0])
		require.ErrorContains(t, err, c[1], c[0])
		require.Less(t, len(err.Error()), 400)
	}
}

func TestFloods(t *testing.T) {
	write := func(l *Ledger, text string) error {
		_, err := io.WriteString(l.Open(Origin{}), text)
		return err
	}
	held := line(`"message": "m", "condition": true`)
	require.NoError(t, write(&Ledger{messages: maxMessages - 1}, held))
	require.ErrorContains(t, write(&Ledger{messages: maxMessages}, held), "more than 200000 lines")
	require.ErrorContains(t, write(&Ledger{bytes: maxBytes}, held), "more than 128 MiB")
	require.ErrorContains(t, write(&Ledger{}, strings.Repeat(" ", maxLine+1)), "longer than 8 MiB")
	var distinct strings.Builder
	for i := range maxDistinct + 1 {
		distinct.WriteString(line(fmt.Sprintf(`"message": "read %d", "condition": true`, i)))
	}
	require.ErrorContains(t, write(&Ledger{}, distinct.String()), "too many different assertions")
}

func TestCampaignListing(t *testing.T) {
	catalog := line(`"message": "dead", "hit": false`)
	var all Summary
	for _, condition := range []string{"true", "true", "false"} {
		run := summaryOf(t, catalog, line(`"message": "safe", "condition": true`),
			line(`"message": "broken", "condition": true`), line(`"message": "broken", "condition": `+condition),
			line(`"message": "rare", "assert_type": "sometimes", "condition": false`),
			line(`"message": "usual", "assert_type": "sometimes", "condition": `+condition))
		all.Add(all.News(run))
	}
	all.Add(Summary{Tallies: []Tally{{Message: "finally_a", Type: Command}}, Workloads: 1, Silent: 1})
	require.Equal(t, []string{
		`workload commands: 1 never ran`,
		`  never ran      finally_a`,
		`assertions: 1 failed, 1 never true, 1 never reached, 2 held`,
		`  failed         always "broken", in 1 of 3 runs`,
		`  never true     sometimes "rare", in 3 runs`,
		`  never reached  always "dead"`,
		`  held           always "safe", in 3 runs`,
		`  held           sometimes "usual", in 2 of 3 runs`,
		`warning: the workload evaluated no assertion, so only the exit codes of its commands were checked`,
	}, all.Lines())
	require.True(t, all.News(summaryOf(t, catalog)).IsZero())
}

// FuzzStream checks that the way in which output is split into writes does not change what valid output means.
func FuzzStream(f *testing.F) {
	f.Add(line(`"message": "m", "condition": false, "details": {"a": "}"}`)+`{"event": 1}`, 30)
	f.Add(`{"antithesis_setup": {"status": "complete"}}{`, 3)
	f.Fuzz(func(t *testing.T, text string, cut int) {
		cut = int(uint(cut) % uint(len(text)+1))
		whole, err := read(text)
		parts, partsErr := read(text[:cut], text[cut:])
		if err == nil {
			require.NoError(t, partsErr)
			require.Equal(t, whole.Summary(), parts.Summary())
		}
	})
}
