package effect_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

func stepped() *subject.Subject {
	return subject.Stepped[*small.Message]{
		Name: "small", New: small.New, Lacks: []string{subject.PreVote, subject.CheckQuorum},
	}.Subject()
}

// adapter has only the methods that every process has, and ignores the options that it does not declare.
func adapter() *subject.Subject {
	return &subject.Subject{
		Name: "adapter", Options: []string{"max_inflight"}, Lacks: []string{subject.LeaseReads},
		Boot: func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
			p, err := replica.New(nodeenv.Options{
				Cluster: o.Cluster, Voters: o.Voters, Timeouts: o.Timeouts, PreVote: o.PreVote, CheckQuorum: o.CheckQuorum,
				MaxInflight: o.MaxInflight,
			})(id, env)
			return struct{ nodeenv.Process }{p}, err
		},
	}
}

func TestEveryKeyTakesEffectOrIsReported(t *testing.T) {
	t.Run("built-in", func(t *testing.T) { scenariotest.CheckKeys(t, nil, "") })
	t.Run("stepped", func(t *testing.T) { scenariotest.CheckKeys(t, stepped(), "") })
	t.Run("adapter", func(t *testing.T) { scenariotest.CheckKeys(t, adapter(), "") })
	t.Run("fuzz", func(t *testing.T) { scenariotest.CheckFuzzedKeys(t, nil) })
}

func load(t *testing.T, text string) string {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("a.yaml", []byte("name: a\nduration: 1s\n"+text), 0o666))
	return "a.yaml"
}

func TestOnlyValuesThatDoNotHoldAreReported(t *testing.T) {
	fixed := adapter()
	fixed.Timing = subject.Timing{ElectionMin: time.Second, Heartbeat: 100 * time.Millisecond}
	server := adapter()
	server.Lacks = []string{subject.PreVote}
	server.Declared = &capability.Set{Options: capability.Options{capability.OtherOptions: {Reason: "unused"}}}
	for _, c := range []struct {
		under          *subject.Subject
		holds, ignored string
	}{
		{nil, "disk: posix", "disk: linux"},
		{stepped(), "pre_vote: false", "pre_vote: true"},
		{stepped(), "election_timeout: 200ms..400ms", "election_timeout: 200ms..500ms"},
		{adapter(), "max_inflight: 3", "max_entries: 3"},
		{fixed, "election_timeout: 1s..2s", "election_timeout: 2s..4s"},
		{fixed, "heartbeat: 100ms", "heartbeat: 50ms"},
		{server, "check_quorum: true", "check_quorum: false"},
		{server, "disk: linux", "snapshot_keep: 0"},
	} {
		f, err := scenarios.Load(load(t, "cluster: {"+c.holds+"}\n"))
		require.NoError(t, err)
		require.Empty(t, f.Ignored(c.under), c.holds)

		f, err = scenarios.Load(load(t, "cluster: {"+c.ignored+"}\n"))
		require.NoError(t, err)
		key, _, _ := strings.Cut(c.ignored, ":")
		warnings := f.Run(1, scenarios.Options{Subject: c.under}).Warnings
		require.Len(t, warnings, 1, c.ignored)
		require.Contains(t, warnings[0], "a.yaml:3: cluster."+key+" has no effect: ")
	}
}

func TestSettingsAreReportedAndDefaultsAreNot(t *testing.T) {
	builtIn, err := scenarios.Load("undisturbed-leader")
	require.NoError(t, err)
	require.Empty(t, builtIn.Ignored(stepped()))
	f, err := builtIn.Set(script.Setting{Key: "cluster.batch_delay", Value: "1ms"})
	require.NoError(t, err)
	require.Len(t, f.Ignored(stepped()), 1)
	require.Contains(t, f.Ignored(stepped())[0], "undisturbed-leader.yaml: cluster.batch_delay has no effect")

	f, err = scenarios.Load(load(t, "cluster: {pre_vote: true}\n") + "@cluster.pre_vote=false")
	require.NoError(t, err)
	require.Empty(t, f.Ignored(stepped()))
}

// The variations themselves show which expectations they lack.
func TestFuzzNamesEachExpectationThatItDrops(t *testing.T) {
	for _, expectation := range []string{
		"{always: election-safety}", "{history: linearizable}", "{liveness: core}", "{liveness: {within: 1s}}",
		"{leader: elected, by: 1s}", `{failover: "< 1s"}`, `{latency: {p99: "< 1s"}}`, `{commits: "> 1"}`, "audit",
		"{replicas: identical}", "{members: [n1]}", `{lag: "< 1"}`, "{sometimes: split-vote}", "{rule: fresh-reads}",
		"{violates: election-safety}", "{audit: all, without: crash}",
	} {
		name := load(t, "expect: ["+expectation+"]\nclients: {}\n")
		f, err := scenarios.Load(name)
		require.NoError(t, err)
		around, err := scenarios.Load(scenarios.FuzzAround + name)
		require.NoError(t, err)
		var kept []script.Want
		for _, e := range around.With(1).Expect {
			kept = append(kept, e.Want)
		}
		want := f.Scenario.Expect[len(f.Scenario.Expect)-1].Want
		if warnings := around.Ignored(nil); len(warnings) == 0 {
			require.Contains(t, kept, want)
		} else {
			require.NotContains(t, kept, want)
			require.Contains(t, warnings[0], "a.yaml:3: expect.")
		}
	}
}
