package commands

import (
	"context"
	"encoding/xml"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/cli/console"
)

// xmlReport holds the parts of a report that the tests read.
type xmlReport struct {
	Suites []xmlSuite `xml:"testsuite"`
}

type xmlSuite struct {
	Name     string    `xml:"name,attr"`
	Tests    int       `xml:"tests,attr"`
	Failures int       `xml:"failures,attr"`
	Errors   int       `xml:"errors,attr"`
	Skipped  int       `xml:"skipped,attr"`
	Cases    []xmlCase `xml:"testcase"`
}

type xmlCase struct {
	Name    string    `xml:"name,attr"`
	Failure *xmlFault `xml:"failure"`
	Error   *xmlFault `xml:"error"`
	Skipped *xmlFault `xml:"skipped"`
	Output  string    `xml:"system-out"`
}

type xmlFault struct {
	Message string `xml:"message,attr"`
	Text    string `xml:",chardata"`
}

func readJUnit(t *testing.T, path string) xmlSuite {
	t.Helper()
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	require.True(t, strings.HasPrefix(string(text), `<?xml version="1.0" encoding="UTF-8"?>`))
	var r xmlReport
	require.NoError(t, xml.Unmarshal(text, &r))
	require.Len(t, r.Suites, 1)
	return r.Suites[0]
}

// CI systems are told of each scenario, and of each failure how to play it again.
func TestRunJUnit(t *testing.T) {
	inFolder(t, map[string]string{"calm.yaml": calm, "impatient.yaml": impatient, "some.yaml": strings.Replace(calm, "name: calm", "name: some", 1) + "  - sometimes: [leader-crashed]\n"})
	got := raftsim(t, "run", "calm.yaml", "impatient.yaml", "some.yaml", "--junit", "r.xml")
	require.Equal(t, 1, got.code)
	u := readJUnit(t, "r.xml")
	require.Equal(t, "raftsim run", u.Name)
	require.Equal(t, []int{3, 2, 0, 0}, []int{u.Tests, u.Failures, u.Errors, u.Skipped})
	require.Equal(t, "calm", u.Cases[0].Name)
	require.Nil(t, u.Cases[0].Failure)
	failed := u.Cases[1].Failure
	require.Regexp(t, `^\d+ of 200 runs failed: impatient.yaml:7: expected a leader by 300ms`, failed.Message)
	require.Contains(t, failed.Text,
		"\n  replay: raftsim replay impatient.yaml --seed 3 --failure leader-elected/never-elected\n"+
			"  shrink: raftsim shrink impatient.yaml --seed 3 --failure leader-elected/never-elected\n")
	require.Equal(t, 5, strings.Count(failed.Text, "replay: "))
	require.Contains(t, u.Cases[2].Failure.Text, `no seed reached "leader-crashed"`)
}

// A fleet's results are one report: for people, for programs and for CI systems.
func TestMergeWritesFindings(t *testing.T) {
	inFolder(t, map[string]string{"empty/x": ""})
	for _, part := range []string{"1/2", "2/2"} {
		f := fuzzFlags{strategy: fuzz.Swarm, now: time.Now, options: panicking()}
		f.count.Value = 3
		var err error
		f.shard.Given = true
		f.shard.Value, err = fuzz.ParseShard(part)
		require.NoError(t, err)
		f.out.Given, f.out.Value = true, "parts/"+part[:1]+".jsonl"
		require.NoError(t, os.MkdirAll("parts", 0o777))
		got := running(t.Context(), func(ctx context.Context, s console.Streams) error { return fuzzWorlds(ctx, s, f) })
		require.Equal(t, console.ExitViolation, got.code)
		require.Contains(t, got.err, "running shard "+part+", selected by --shard\n")
	}
	got := raftsim(t, "merge", "parts", "--out", "found.jsonl", "--junit", "found.xml")
	require.Equal(t, console.ExitViolation, got.code)
	require.Contains(t, got.out, "2 files: 6 runs, ")
	text, err := os.ReadFile("found.jsonl")
	require.NoError(t, err)
	require.Contains(t, string(text), `{"verdict":"violation","property":"no-panic","roles":["follower"],"count":`)
	require.Contains(t, string(text), `"replay":"raftsim replay fuzz --seed `)
	u := readJUnit(t, "found.xml")
	require.Equal(t, "raftsim fuzz", u.Name)
	require.Positive(t, u.Failures)
	require.Contains(t, u.Cases[1].Failure.Text, "  replay: raftsim replay fuzz --seed ")
	require.Equal(t, said{console.ExitUsage, "", "skipped 1 other file in empty: x\n" +
		"raftsim: directory empty has no .jsonl files or other results of raftsim fuzz\n"}, raftsim(t, "merge", "empty"))
}

// A hunt that was interrupted before it had played its part ends with a code of its own, and so does a report of which parts lack.
func TestAnInterruptedHuntIsNotDone(t *testing.T) {
	inFolder(t, nil)
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	f := fuzzFlags{strategy: fuzz.Swarm, now: time.Now}
	f.count.Value, f.out.Value, f.out.Given = 1000, "r.jsonl", true
	got := running(ctx, func(ctx context.Context, s console.Streams) error { return fuzzWorlds(ctx, s, f) })
	require.Equal(t, console.ExitUnfinished, got.code, got.err)
	got = raftsim(t, "merge", "r.jsonl")
	require.Equal(t, console.ExitUnfinished, got.code)
	require.Contains(t, got.out, "unfinished: shard 1/1 after 0 runs (r.jsonl); continue it with raftsim fuzz --resume\n")

	require.Zero(t, raftsim(t, "fuzz", "--count", "2", "--resume", "r.jsonl").code)
	require.Zero(t, raftsim(t, "merge", "r.jsonl").code)

	require.Zero(t, raftsim(t, "fuzz", "--count", "2", "--shard", "1/2", "--out", "half.jsonl").code)
	require.Equal(t, console.ExitUnfinished, raftsim(t, "merge", "half.jsonl").code, "the other half is missing")
}
