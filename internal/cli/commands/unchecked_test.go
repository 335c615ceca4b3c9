package commands

import (
	"errors"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/model/capability"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios/subject"
)

// opaque is the built-in Raft behind a process that shows no state.
func opaque() *subject.Subject {
	boot := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		p, err := replica.New(o)(id, env)
		return struct{ nodeenv.Process }{p}, err
	}
	return &subject.Subject{Name: "opaque", Boot: boot}
}

const busyCluster = "duration: 3s\nseeds: 1..2\ncluster: {nodes: 3}\nclients: {count: 2, rate: 20/s}\n"

func TestUncheckableExpectationIsInconclusive(t *testing.T) {
	for expectation, check := range map[string]string{
		`{always: [log-matching]}`:       "log-matching",
		`{commits: ">= 1000000"}`:        "counts",
		`{by: end, replicas: identical}`: "replicas-identical",
		`{during: 1s..2s, lag: "< 1"}`:   "counts",
	} {
		text := "name: fuzz-1\n" + busyCluster + "expect: [" + expectation + "]"
		inFolder(t, map[string]string{"x.yaml": text})
		for _, name := range []string{"x.yaml", "x.yaml@cluster.nodes=5"} {
			got := mysim(t, opaque(), "run", name)
			require.Equal(t, console.ExitInconclusive, got.code, expectation+got.out+got.err)
			require.Regexp(t, `cannot check `+check+`: .* \(let the nodes report`, got.out)
		}
	}
}

func TestTraceReplaysWithTheVerdictOfItsScenario(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": "name: x\n" + busyCluster + "expect: [{always: [log-matching]}]"})
	for name, code := range map[string]int{
		"x.yaml": console.ExitInconclusive, "x.yaml@cluster.nodes=5": console.ExitInconclusive,
		"leader-failure": console.ExitPass, "leader-failure@cluster.heartbeat=40ms": console.ExitPass,
		"cases/election": console.ExitInconclusive,
	} {
		recorded := mysim(t, opaque(), "replay", name, "--seed", "1", "--trace")
		require.Equal(t, code, recorded.code, name+recorded.err)
		require.NoError(t, os.WriteFile("trace.txt", []byte(recorded.out), 0o666))
		got := mysim(t, opaque(), "replay", "trace.txt")
		require.Equal(t, code, got.code, name+got.err)
		require.NotContains(t, got.err, "trace.txt:", name)
	}
}

func TestSkippedChecksThatNoUserNamedPass(t *testing.T) {
	inFolder(t, map[string]string{
		"x.yaml":      "name: x\n" + busyCluster,
		"safety.yaml": "name: x\n" + busyCluster + "expect: [{always: safety, history: unchecked}]",
		"state.yaml":  "name: x\n" + busyCluster + "expect: [{sometimes: [split-vote]}]",
		"saved.yaml":  "name: renamed\norigin: fuzz\n" + busyCluster + "expect: [{by: end, replicas: identical}]",
		"released.yaml": "name: fuzz-7\nabout: Generated from the seed in its name.\n" + busyCluster +
			"expect: [{by: end, replicas: identical}]",
	})
	for _, name := range []string{"x.yaml", "saved.yaml", "released.yaml"} {
		got := mysim(t, opaque(), "run", "--details", name)
		require.Zero(t, got.code, got.out+got.err)
		require.Regexp(t, `checked: progress, no-panic, linearizability; not tested: \d+ more \(--unchecked lists them\)`,
			got.out)
	}
	require.Contains(t, mysim(t, opaque(), "run", "--details", "x.yaml", "--unchecked").out, "not tested: log-matching: ")
	for _, name := range []string{"safety.yaml", "state.yaml"} {
		require.Equal(t, console.ExitInconclusive, mysim(t, opaque(), "run", name).code, "the user has asked for it")
	}
	require.Zero(t, mysim(t, opaque(), "run", "--details", "leader-failure", "--seed", "1").code)
}

func TestHistoryWithoutAnAnswerIsInconclusive(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": `name: x
duration: 3s
seeds: 1..2
network: {latency: 40ms}
clients: {count: 2, rate: 5/s, timeout: 1ms}
expect: [{history: linearizable}]
`})
	got := raftsim(t, "run", "--details", "x.yaml")
	require.Equal(t, console.ExitInconclusive, got.code, got.out)
	require.Contains(t, got.out, "cannot check linearizability: no operation was answered")
	writeKnown(t, knownEntry.FindString(got.out))
	require.Contains(t, exits(t, console.ExitInconclusive, "run x.yaml --known known.yaml"), "the cluster did not work")
	exits(t, console.ExitPass, "run x.yaml --known known.yaml --strict=false")
}

func TestClusterThatServesNothingIsIncompleteEverywhere(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": "name: x\nduration: 3s\nseeds: 1\nclients: {count: 2}\n" +
		"network: {loss: 100%, messages: [AppendEntries]}\nexpect: {liveness: core}\n"})
	for _, command := range []string{"run x.yaml", "replay x.yaml --seed 1", "fuzz x.yaml --count 5"} {
		require.Regexp(t, `\nINCONCLUSIVE.*did not work`, exits(t, console.ExitInconclusive, command))
		require.Regexp(t, `\nINCOMPLETE.*did not work`, exits(t, console.ExitPass, command+" --strict=false"))
	}
}

func TestSettingsThatAllowNoElectionAreNoPass(t *testing.T) {
	const far = "name: x\nduration: 1s\nseeds: 1\nnetwork: {latency: 160ms..200ms}\n"
	inFolder(t, map[string]string{"x.yaml": far, "asked.yaml": far + "expect: {liveness: core}"})
	for _, command := range []string{
		"run asked.yaml", "fuzz x.yaml --seed 1 --count 2", "fuzz x.yaml --strategy timeouts --seed 1 --count 2",
	} {
		out := exits(t, console.ExitInconclusive, command)
		require.Regexp(t, `election_timeout\s+150ms..300ms\s+and\s+latency\s+160ms..200ms`, out, command)
	}
	require.Contains(t, exits(t, console.ExitInconclusive, "run x.yaml"), "the cluster did not work")
	require.Contains(t, exits(t, console.ExitPass, "run x.yaml --details --strict=false"), "incomplete")
}

func TestLeaderReadsWithoutRolesAreInconclusive(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": "name: x\n" + busyCluster + "expect: [{history: linearizable}]"})
	under := opaque()
	under.Declared = &capability.Set{Have: capability.KeyValue &^ capability.FollowerReads}
	got := mysim(t, under, "run", "--details", "x.yaml")
	require.Contains(t, got.out, "cannot check linearizability: nodes do not report their roles")
	require.Contains(t, got.out, "2 of 2 runs did not check reads that may be stale (stale-reads)")
}

func TestGuessedLeaderIsReported(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": "name: x\n" + busyCluster + "timeline: [{during: 1s..2s, crash: leader}]"})
	require.Contains(t, mysim(t, opaque(), "run", "--details", "x.yaml").out, "for the leader (leader-guessed)")
	require.NotContains(t, raftsim(t, "run", "--details", "x.yaml").out, "leader-guessed")
}

func TestCostlyRunsStopIfTheFirstCannotRun(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": calm})
	boot := func(_ raftdef.NodeID, env nodeenv.Env, _ nodeenv.Options) (nodeenv.Process, error) {
		err := errors.New("endless loop")
		env.(interface{ Abort(error, string) }).Abort(err, "")
		return nil, err
	}
	costly := &subject.Subject{Name: "costly", Boot: boot, Declared: &capability.Set{Have: capability.Costly}}
	got := mysim(t, costly, "run", "--details", "x.yaml")
	require.Equal(t, console.ExitUsage, got.code)
	require.Contains(t, got.out, ": 1 could not be run\n")
}

func TestKnownFailureHidesNoUncheckableExpectation(t *testing.T) {
	const expect = "expect: [{always: [log-matching]}, {history: unchecked}]" // the subject also garbles reads
	inFolder(t, map[string]string{"x.yaml": "name: x\n" + busyCluster + expect})
	under := asserting()
	boot := under.Boot
	under.Boot = func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		p, err := boot(id, env, o)
		return struct{ nodeenv.Process }{p}, err
	}
	const known = "- {check: assertion, code: \"it's #1: a boot\"}\n"
	writeKnown(t, known)
	got := mysim(t, under, "run", "x.yaml", "--known", "known.yaml")
	require.Equal(t, console.ExitInconclusive, got.code, got.out+got.err)
	require.Regexp(t, `replay x.yaml --seed \d --failure unchecked/cannot-check\n`, got.out)

	writeKnown(t, knownEntry.FindString(got.out), known)
	got = mysim(t, under, "run", "x.yaml", "--known", "known.yaml")
	require.Zero(t, got.code, got.out+got.err)

	got = mysim(t, under, "replay", "x.yaml", "--seed", "1", "--failure", "unchecked/cannot-check")
	require.Equal(t, console.ExitInconclusive, got.code, got.out+got.err)
	require.Contains(t, got.out, "cannot check log-matching")
}
