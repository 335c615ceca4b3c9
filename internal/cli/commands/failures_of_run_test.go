package commands

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

const (
	bootAssertion    = "assertion/it's #1: a boot"
	restartAssertion = "assertion/a restart"
)

const restarts = `name: restarts
duration: 3s
cluster: {nodes: 3}
clients: {count: 2, rate: 20/s, keys: 2}
timeline:
  - {during: 500ms..600ms, pause: n3}
  - {during: 1s..1500ms, crash: n2}
expect: [history: linearizable]
`

// asserting fails one assertion at every boot and another at every restart, and returns wrong values to clients.
func asserting() *subject.Subject {
	boot := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		world := env.(interface{ World() *sim.World }).World()
		report := func(id string) {
			kind := &failure.Kind{Check: script.Assertion, Code: strings.TrimPrefix(id, "assertion/"), Detail: "{text}"}
			world.Report(kind, failure.Fields{Node: 1, Text: id})
		}
		if report(bootAssertion); world.Boots(id) > 1 {
			report(restartAssertion)
		}
		return replica.New(o)(id, liar{env})
	}
	return &subject.Subject{Name: "asserting", Boot: boot}
}

func TestEveryFailureOfARunIsReported(t *testing.T) {
	inFolder(t, map[string]string{"r.yaml": restarts})
	got := mysim(t, asserting(), "run", "--details", "r.yaml", "--seeds", "1..2", "--junit", "r.xml", "--reports", "pages")
	require.Equal(t, console.ExitViolation, got.code, got.err)
	require.Regexp(t, `replay r.yaml --seed [12] --failure 'assertion/a restart'\n`, got.out, "the shorter run")
	require.NotContains(t, got.out, "the cause", "the order of two failures is no evidence")
	require.Contains(t, got.out, ": 2 failed\n")
	pages, err := os.ReadDir("pages")
	require.NoError(t, err)
	require.Len(t, pages, 6)
	junit, err := os.ReadFile("r.xml")
	require.NoError(t, err)
	require.Contains(t, string(junit), "--failure linearizability/wrong-read")

	record := records(t, mysim(t, asserting(), "run", "r.yaml", "--seed", "1", "--json").out)[0]
	var ids []string
	for _, f := range record.Failures {
		ids = append(ids, f.ID)
	}
	require.Equal(t, []string{bootAssertion, restartAssertion, "linearizability/wrong-read"}, ids)

	got = mysim(t, asserting(), "replay", "--details", "r.yaml", "--seed", "1")
	require.Contains(t, got.out, "--failure linearizability/wrong-read explains it")
	got = mysim(t, asserting(), "replay", "--details", "r.yaml", "--seed", "1", "--failure", "linearizability")
	require.Contains(t, got.out, "violation\nlinearizability: ")
	got = mysim(t, asserting(), "replay", "--details", "r.yaml", "--seed", "1", "--failure", "unchecked")
	require.Contains(t, got.err, "seed 1 does not fail unchecked; its failures: "+bootAssertion)
	require.Equal(t, console.ExitUsage,
		mysim(t, asserting(), "replay", "--details", "r.yaml", "--seed", "1", "--failure", "porgress").code)
}

func TestKnownFailureInEveryRunHidesNoLaterOne(t *testing.T) {
	inFolder(t, map[string]string{"r.yaml": restarts})
	lines := []string{
		"run r.yaml --seeds 1..2 --details", "fuzz r.yaml --count 2 --resume r.jsonl --details", "merge r.jsonl --details",
	}
	for _, line := range lines {
		args := strings.Fields(line + " --known known.yaml --junit r.xml")
		writeKnown(t, `- {check: assertion, code: "it's #1: a boot"}`+"\n", "- {check: assertion, code: a restart}\n")
		got := mysim(t, asserting(), args...)
		require.Equal(t, console.ExitViolation, got.code, line+got.err)
		require.Contains(t, got.out, ": 2 failed\n", line)
		require.Contains(t, got.out, "known (known.yaml:1), 2 runs", line)
		require.NotContains(t, got.out, "- check: assertion", line)
		require.NotZero(t, readJUnit(t, "r.xml").Failures, line)

		known, err := os.ReadFile("known.yaml")
		require.NoError(t, err)
		writeKnown(t, append(knownEntry.FindAllString(got.out, -1), string(known))...)
		got = mysim(t, asserting(), args...)
		require.Zero(t, got.code, got.out)
		require.Contains(t, got.out, ": 2 failed with a known cause\n", line)
	}
}

func TestShrinkAndTraceFollowTheSelectedFailure(t *testing.T) {
	inFolder(t, map[string]string{"r.yaml": restarts})
	got := mysim(t, asserting(), "shrink", "r.yaml", "--seed", "1", "--failure", restartAssertion, "-o", "min.yaml")
	require.Zero(t, got.code, got.err)
	minimal, err := os.ReadFile("min.yaml")
	require.NoError(t, err)
	require.Contains(t, string(minimal), `violates: "`+restartAssertion+`"`)
	require.Contains(t, string(minimal), "crash")
	require.NotContains(t, string(minimal), "pause")
	got = mysim(t, asserting(), "run", "--details", "min.yaml")
	require.Zero(t, got.code, got.out)
	require.Contains(t, got.out, "the run also fails "+bootAssertion)

	trace := mysim(t, asserting(), "replay", "r.yaml", "--seed", "1", "--failure", restartAssertion, "--trace")
	require.NoError(t, os.WriteFile("trace.txt", []byte(trace.out), 0o666))
	got = mysim(t, asserting(), "replay", "--details", "trace.txt")
	require.Empty(t, got.err)
	require.Contains(t, got.out, "violation\nassertion: "+restartAssertion)
}

func TestFaultsAfterAFailureAreCounted(t *testing.T) {
	inFolder(t, map[string]string{"r.yaml": restarts})
	for _, line := range []string{"run r.yaml --seed 1 --details", "fuzz r.yaml --count 1 --details"} {
		require.Contains(t, mysim(t, asserting(), strings.Fields(line)...).out, "injected 1 crash", line)
	}
}
