package commands

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios/subject"
)

// twoBugs has a common and a rare panic. Both have the same message.
func twoBugs() *subject.Subject {
	boot := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		if n := env.Draw("bug", 100); id == 1 && n < 20 {
			panic(fmt.Sprint("bad index ", n))
		} else if id == 1 && n < 90 {
			panic(fmt.Sprint("bad index ", n))
		}
		return replica.New(o)(id, env)
	}
	return &subject.Subject{Name: "buggy", Boot: boot}
}

var knownEntry = regexp.MustCompile(`(?m)^- check: .*\n(  .*\n)+`)

func writeKnown(t *testing.T, entries ...string) {
	t.Helper()
	require.NoError(t, os.WriteFile("known.yaml", []byte(strings.Join(entries, "")), 0o666))
}

func TestKnownFailureHidesNoOther(t *testing.T) {
	inFolder(t, map[string]string{"calm.yaml": calm})
	for _, line := range []string{
		"run calm.yaml --seeds 1..30 --details", "fuzz --count 30 --details", "fuzz --count 30 --resume r.jsonl --details",
		"merge r.jsonl --details",
	} {
		t.Run(line, func(t *testing.T) {
			args := strings.Fields(line + " --known known.yaml --junit r.xml")
			writeKnown(t)
			got := mysim(t, twoBugs(), args...)
			require.Equal(t, console.ExitViolation, got.code, got.err)
			const title = `no-panic \(panic\) at [^\n]*`
			require.Regexp(t, `(?s)^`+title+`: \d\d runs\n.*\n`+title+`: \d runs\n`, got.out, "most frequent first")
			entries := knownEntry.FindAllString(got.out, -1)
			require.Len(t, entries, 2)

			writeKnown(t, entries[0])
			got = mysim(t, twoBugs(), args...)
			require.Equal(t, console.ExitViolation, got.code)
			require.Equal(t, entries[1:], knownEntry.FindAllString(got.out, -1))
			require.Regexp(t, `known \(known.yaml:1\), \d\d runs`, got.out)
			require.Equal(t, 1, readJUnit(t, "r.xml").Failures)

			writeKnown(t, entries[0], entries[1], "- {check: progress, message: fixed}")
			got = mysim(t, twoBugs(), args...)
			require.Zero(t, got.code, got.out)
			require.NotContains(t, got.out, "all passed")
			third := strings.Count(entries[0]+entries[1], "\n") + 1
			require.Contains(t, got.out, fmt.Sprintf("known but not seen: known.yaml:%d\n", third))
			require.Zero(t, readJUnit(t, "r.xml").Failures)
		})
	}

	got := mysim(t, twoBugs(), strings.Fields("run calm.yaml --seeds 1..30 --first --json --known known.yaml")...)
	require.Len(t, records(t, got.out), 30, "--first continues after a known failure")
	for _, r := range records(t, got.out) {
		require.Equal(t, r.Verdict == "violation", r.Known)
		require.Equal(t, r.Known, r.Site != "")
	}

	require.Equal(t, console.ExitViolation,
		mysim(t, twoBugs(), "fuzz", "--count", "30", "--first", "--out", "first.jsonl").code)
	require.Equal(t, console.ExitUnfinished, mysim(t, twoBugs(), "merge", "first.jsonl", "--known", "known.yaml").code)
}

// flaky uses a different election timeout at every boot.
func flaky() *subject.Subject {
	var boots atomic.Int32
	boot := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		for range boots.Add(1) {
			env.Draw("election-timeout", 2)
		}
		return replica.New(o)(id, env)
	}
	return &subject.Subject{Name: "flaky", Boot: boot}
}

func TestNondeterminismIsReported(t *testing.T) {
	inFolder(t, map[string]string{"calm.yaml": calm, "failing.yaml": calm + "  - commits: '> 9999'\n"})
	for _, line := range []string{
		"run calm.yaml --details", "fuzz --count 2 --details", "run failing.yaml --seed 1 --details",
	} {
		got := mysim(t, flaky(), strings.Fields(line)...)
		require.Equal(t, console.ExitViolation, got.code, line)
		require.Regexp(t,
			`^determinism \(runs-differ\): 1 run\n.* differ at event \d+: .* versus .*\n.* --check-determinism\n`, got.out)
		writeKnown(t, knownEntry.FindString(got.out))
	}
	require.Zero(t, mysim(t, flaky(), "run", "--details", "calm.yaml", "--known", "known.yaml").code)
	got := mysim(t, flaky(), "run", "--details", "failing.yaml", "--seed", "1", "--known", "known.yaml")
	require.Equal(t, console.ExitViolation, got.code, "known nondeterminism hides no failure")
	require.Contains(t, got.out, "- check: counts")
}

func TestKnownFailureExcusesStatesThatItCutsOff(t *testing.T) {
	inFolder(t, map[string]string{"late.yaml": "name: late\nduration: 1s\nseeds: 1..2\n" +
		"expect: [{by: 1ms, leader: elected}, {sometimes: [snapshot-installed]}]\n"})
	writeKnown(t, knownEntry.FindString(raftsim(t, "run", "--details", "late.yaml").out))
	got := raftsim(t, "run", "--details", "late.yaml", "--known", "known.yaml")
	require.Zero(t, got.code, got.out+got.err)
	require.Contains(t, got.out, "known failures may have ended runs early")
}
