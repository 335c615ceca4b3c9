package commands

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding/unicode"

	"raftsim/internal/campaign/retest"
	"raftsim/internal/cli/console"
	"raftsim/internal/util/cmdline"
)

func TestRetestReadsEverySavedForm(t *testing.T) {
	inFolder(t, map[string]string{"calm.yaml": calm})
	save := func(name string, args ...string) {
		got := mysim(t, broken(), args...)
		require.NotEmpty(t, got.out, got.err)
		require.NoError(t, os.WriteFile(name, []byte(got.out), 0o666))
	}
	save("trace.txt", "replay", "calm.yaml", "--seed", "2", "--trace")
	save("minimal.yaml", "shrink", "calm.yaml", "--seed", "2")
	save("records.jsonl", "run", "calm.yaml", "--json")
	save("report.txt", "fuzz", "--count", "6", "--out", "results.jsonl")
	records, err := os.ReadFile("records.jsonl")
	require.NoError(t, err)
	records, err = unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Bytes(records)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile("powershell.jsonl", records, 0o666))

	for _, args := range []string{
		"trace.txt --failed 1/2", "minimal.yaml --failed 1/2", "records.jsonl", "powershell.jsonl", "results.jsonl",
		"calm.yaml --seed 2 --failure no-panic/panic --failed 4/4",
	} {
		t.Run(args, func(t *testing.T) {
			args := append([]string{"retest"}, strings.Fields(args)...)
			got := mysim(t, broken(), args...)
			require.Equal(t, console.ExitViolation, got.code, got.err)
			require.Contains(t, got.out, "still fails: no-panic")
			_, command, _ := strings.Cut(got.out, "replay: go run ./cmd/mysim ")
			command, rest, _ := strings.Cut(command, "\n")
			require.Regexp(t, `\nFAIL: retested 1 failure: 1 still failing .*\n$`, rest)
			require.Contains(t, mysim(t, broken(), strings.Fields(command)...).out, "out of patience")

			got = mysim(t, mine("v2"), args...)
			require.Equal(t, console.ExitPass, got.code, got.out+got.err)
			require.Contains(t, got.out, "gone: no-panic")
			require.Regexp(t, `\nPASS: retested 1 failure: 1 gone .*\n$`, got.out)
		})
	}

	var record retestRecord
	require.NoError(t, json.Unmarshal([]byte(mysim(t, mine("v2"), "retest", "records.jsonl", "--json").out), &record))
	require.Len(t, record.AllGaps, 3, "the parts of promises that need the built-in Raft")
	record.AllGaps = nil
	require.Equal(t, retestRecord{
		Failure: "no-panic/panic", Outcome: retest.Gone, Before: retest.Rate{Failed: 4, Runs: 4},
		Needed: 10, Runs: 10, Provoked: 10, Build: "mine v1",
	}, record)

	got := mysim(t, mine("v2"), "retest", "trace.txt", "--runs", "5")
	require.Equal(t, console.ExitInconclusive, got.code)
	require.Contains(t, got.out, "no failure in 5 runs, but only 919 would show a fix")

	got = raftsim(t, "retest", "results.jsonl")
	require.Equal(t, console.ExitUsage, got.code)
	require.Contains(t, got.err, "recorded with mine v1, but this program tests")
}

func TestRetestRejectsInputsWithoutAFailure(t *testing.T) {
	inFolder(t, map[string]string{"calm.yaml": calm})
	trace := raftsim(t, "replay", "calm.yaml", "--seed", "1", "--trace").out
	records := raftsim(t, "run", "calm.yaml", "--json").out
	inFolder(t, map[string]string{
		"calm.yaml": calm, "passed.txt": trace, "cut.txt": trace[:len(trace)/2],
		"passed.jsonl": records, "mixed.jsonl": records + "4 runs passed\n",
	})
	for args, want := range map[string]said{
		"passed.txt":                       {code: console.ExitNothingRan, err: "nothing to retest"},
		"passed.jsonl":                     {code: console.ExitNothingRan, err: "nothing to retest"},
		"cut.txt":                          {code: console.ExitUsage, err: "does not record a failure"},
		"mixed.jsonl":                      {code: console.ExitUsage, err: "mixed.jsonl:5: not a record"},
		"calm.yaml --failure no-panic/pnc": {code: console.ExitUsage, err: "unknown code"},
		"calm.yaml --failed 5/4":           {code: console.ExitUsage, err: "such as 3/10"},
	} {
		got := raftsim(t, append([]string{"retest"}, strings.Fields(args)...)...)
		require.Equal(t, want.code, got.code, args)
		require.Contains(t, got.err, want.err, args)
	}
}

func TestRetestAnswersForEachScenario(t *testing.T) {
	inFolder(t, map[string]string{"a.yaml": calm, "b.yaml": calm})
	records := mysim(t, broken(), "run", "a.yaml", "b.yaml", "--json").out
	require.NoError(t, os.WriteFile("records.jsonl", []byte(records), 0o666))
	require.Regexp(t, `a.yaml  still fails  in run 1, with seed 1\n  b.yaml  still fails`,
		mysim(t, broken(), "retest", "records.jsonl").out)

	var record retestRecord
	require.NoError(t, json.Unmarshal([]byte(mysim(t, mine("v2"), "retest", "records.jsonl", "--json").out), &record))
	require.Equal(t, []retestScenarioRecord{
		{Scenario: "a.yaml", Outcome: retest.Gone, Runs: 10}, {Scenario: "b.yaml", Outcome: retest.Gone, Runs: 10},
	}, record.Scenarios)
}

func TestOnlyRetestBuildsAgain(t *testing.T) {
	p := console.Program{SubjectFlags: "--compose c.yaml", BuildFlag: "--build"}
	require.Equal(t, "raftsim retest --compose c.yaml --build", p.ForUser(cmdline.Command{Verb: "retest"}))
	require.Equal(t, "raftsim replay --compose c.yaml", p.ForUser(cmdline.Command{Verb: "replay"}))
}
