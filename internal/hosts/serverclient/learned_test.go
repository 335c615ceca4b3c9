package serverclient

import (
	"encoding/json"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/serverfile"
	"raftsim/raft/kv"
)

const readWrite = `http: {write: {url: "http://{ip}:1/{key}", body: "{value}"}, ` +
	`read: {url: "http://{ip}:1/{key}", value: v}}`

// answer returns the body that a client sends for a request, and its reply to a response with status 200.
func answer(in *Interpreter, q kv.Request, body string) (sent string, reply Reply) {
	op, _ := in.begin(&q)
	if op.HTTP.Body != nil {
		sent = op.HTTP.Body.Expand(op.vars)
	}
	in.finish(op, func(r Reply) { reply = r })(Response{Status: 200, Body: []byte(body)}, nil)
	return sent, reply
}

func TestLearnedRefusalHidesNoValue(t *testing.T) {
	hint := []serverfile.Match{{Pattern: regexp.MustCompile(`"leader":`)}}
	key := "k1"
	status := func(learned Learned, op kv.Op, body string) kv.Status {
		cached, err := json.Marshal(learned)
		require.NoError(t, err)
		in := interpreterOf(parseClient(t, readWrite))
		require.NoError(t, json.Unmarshal(cached, in.Learned))
		_, reply := answer(&in, kv.Request{Op: op, Key: key}, body)
		return reply.Status
	}
	const empty, stale = `{"leader": "n2", "v": ""}`, `{"leader": "n2", "v": "c1-4"}`
	require.Equal(t, kv.Unknown, status(Learned{ReadRefusals: hint}, kv.Get, empty))
	require.Equal(t, kv.OK, status(Learned{ReadRefusals: hint}, kv.Get, stale))
	require.Equal(t, kv.OK, status(Learned{Refusals: hint}, kv.Get, empty), "only writes are refused in that way")
	require.Equal(t, kv.Unknown, status(Learned{Refusals: hint}, kv.Put, stale))

	const number = `{"leader": "n2", "v": 2}`
	require.Equal(t, kv.Unknown, status(Learned{ReadRefusals: hint}, kv.Get, number), "no client has written it")
	key = "counter1"
	require.Equal(t, kv.OK, status(Learned{ReadRefusals: hint}, kv.Get, number))
}

func TestLearnedMissingKeyMatchesNoOtherResponse(t *testing.T) {
	for _, c := range []struct {
		sample, same, other string
		saysMissing         bool
	}{
		{`{"ok":false,"msg":"no k2","term":1}`, `{"ok":false,"msg":"no counter3","term":2,"stale":true}`,
			`{"ok":false,"msg":"no quorum today","term":1}`, true},
		{`{"ok":false,"msg":"no k2"}`, `{"ok":false,"msg":"no k17"}`, `{"ok":false,"msg":"no quorum"}`, true},
		{`{"error":"not found"}`, `{"error":"not found","node":"b"}`, `{"error":"leader not found"}`, true},
		{`{"error":2}`, `{"error":2}`, `{"error":21}`, true},
		{`{"ok":false,"hint":"","id":"af"}`, `{"ok":false,"hint":"","id":"7c"}`, `{"ok":false,"hint":"b","id":"af"}`, false},
		{`{"ok":false,"status":"absent"}`, `{"ok":false,"status":"absent"}`, `{"ok":false,"status":"busy"}`, true},
		{`{"status":"error"}`, `{"status":"error"}`, `{"status":"error","hint":"b"}`, false},
		{`{"msg":"ok","v":0}`, `{"msg":"ok","v":0}`, `{"msg":"ok","v":7}`, false},
		{`{"v":"k2 doesn't exist"}`, `{"v":"k9 doesn't exist"}`, `{"v":"no leader"}`, true},
		{`{"v":-1}`, `{"v":-1}`, `{"v":-12}`, false},
		{`{"v":"undefined"}`, `{"v":"undefined"}`, `{"v":"garbage"}`, false},
	} {
		f := parseClient(t, readWrite)
		in, read := interpreterOf(f), kv.Request{Op: kv.Get, Key: "k2"}
		_, sample := answer(&in, read, c.sample)
		require.Equal(t, c.saysMissing, sample.Raw.SaysMissing(), c.sample)
		keys := DeclaredRead(&f.Client).WithMissing(serverfile.OpRead, &f.Client, sample, "k2", nil).JSON()
		f, err := f.WithClient(keys)
		require.NoError(t, err)
		in = interpreterOf(f)
		for body, want := range map[string]bool{c.sample: true, c.same: true, c.other: false, `{"v":"c1-1"}`: false} {
			_, reply := answer(&in, read, body)
			require.Equal(t, want, reply.Err == nil && reply.Result.Value == "", "%s with %s", body, keys)
		}
	}
}

func TestNumbersStandForValues(t *testing.T) {
	learned := interpreterOf(parseClient(t, readWrite))
	learned.Learned.OnlyNumbers = true
	declared := interpreterOf(parseClient(t, regexp.MustCompile(`\{value\}`).ReplaceAllString(readWrite, "{number}")))
	for _, in := range []*Interpreter{&learned, &declared} {
		numbers := map[string]string{}
		for _, value := range []string{"c1-1...", "c2-1", "alive"} {
			number, _ := answer(in, kv.Request{Op: kv.Put, Key: "k1", Value: value}, "")
			require.Regexp(t, `^\d+$`, number)
			numbers[number] = value
		}
		require.Len(t, numbers, 3)
		numbers["999"] = "999" // no client has written it, which the history must show
		for number, value := range numbers {
			_, reply := answer(in, kv.Request{Op: kv.Get, Key: "k1"}, `{"v": `+number+`}`)
			require.Equal(t, value, reply.Result.Value)
			_, reply = answer(in, kv.Request{Op: kv.Get, Key: "counter1"}, `{"v": `+number+`}`)
			require.Equal(t, number, reply.Result.Value)
		}
	}
}

func FuzzWithMissing(f *testing.F) {
	f.Add(`{"ok":false,"msg":"no k2","term":1,"id":"a,b"}`)
	f.Add("(nil)\n")
	f.Fuzz(func(t *testing.T, body string) {
		file := parseClient(t, readWrite)
		r := &Response{Status: 200, Body: []byte(body)}
		keys := DeclaredRead(&file.Client).WithMissing(serverfile.OpRead, &file.Client, Reply{Raw: r}, "k2", nil)
		if extended, err := file.WithClient(keys.JSON()); err == nil && json.Valid(r.Body) {
			require.True(t, extended.Client.HTTP.Read.Missing.Matches(r.Status, r.Body), keys.JSON())
		}
	})
}
