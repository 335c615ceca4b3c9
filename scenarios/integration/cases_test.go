package integration_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/generate/cases"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

func TestCasesHappenOnTheBuiltInRaft(t *testing.T) {
	for _, path := range cases.Paths() {
		f, err := scenarios.Load(path)
		require.NoError(t, err)
		happened := 0
		for seed := range uint64(10) {
			r := f.Run(seed, scenarios.Options{})
			require.Equal(t, scenarios.Pass, r.Verdict, "%s: %s", r.Replay(), r.Line())
			if r.Missed == nil {
				happened++
			}
		}
		require.GreaterOrEqual(t, happened, 8, path)
	}
}

func TestCaseWithoutItsFaultsDoesNotHappen(t *testing.T) {
	for path, reason := range map[string]string{
		"cases/leader-failure:skip=crash,pause":         "no leader was stopped",
		"cases/rapid-timeouts:skip=timeout,clock,delay": "too few nodes timed out",
		"cases/log-inconsistency:skip=partition":        "no leader was isolated",
	} {
		f, err := scenarios.Load(path)
		require.NoError(t, err)
		r := f.Run(1, scenarios.Options{})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.NotNil(t, r.Missed, path)
		require.Equal(t, reason, r.Missed.Reason)
	}
}

func TestLateNodeBootsOnlyWhenRestarted(t *testing.T) {
	f, err := scenarios.Load("cases/late-joiner:skip=membership")
	require.NoError(t, err)
	var booted time.Duration
	boot := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		if id == 3 && booted == 0 {
			booted = max(env.Now(), 1)
			require.Len(t, o.Voters, 3)
		}
		return replica.New(o)(id, env)
	}
	r := f.Run(1, scenarios.Options{Boot: boot})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Nil(t, r.Missed)
	require.Greater(t, booted, time.Second)
}

// fixedServer describes a server of a fixed size, with fixed timeouts and short RPC deadlines. It cannot be run.
func fixedServer(size int, lacks ...string) *subject.Subject {
	declared := &capability.Set{
		Have: capability.Native | capability.Wire | capability.Writes,
		Cluster: capability.Cluster{
			Size: size, MaxLatency: 4 * time.Millisecond, Warmup: 10 * time.Second,
			Services: []capability.Service{{Name: "leader", Node: 1}, {Name: "db_b", Node: 2}, {Name: "py", Node: 2}},
		},
	}
	timing := subject.Timing{ElectionMin: 1300 * time.Millisecond, ElectionMax: 3100 * time.Millisecond}
	return &subject.Subject{Name: "fixed", Server: true, Declared: declared, Timing: timing, Lacks: lacks}
}

func TestGeneratedScenariosKeepAFixedCluster(t *testing.T) {
	generators := []string{scenarios.Fuzz, scenarios.FuzzPriority, scenarios.FuzzTimeouts, "fuzz-around:late-joiner"}
	for _, name := range append(generators, append(cases.Paths(), "leader-failure")...) {
		for size := 2; size <= 7; size++ {
			for seed := range uint64(8) {
				under := fixedServer(size, []string{subject.Membership, subject.Transfer}[seed%2])
				f, err := scenarios.LoadFor(under, name)
				require.NoError(t, err)
				text := script.Format(f.For(under, seed))
				sc, err := script.Read(name, text)
				require.NoError(t, err, "%s", text)
				require.Equal(t, []int{size, size}, []int{sc.Cluster.Nodes, sc.Cluster.Names}, "%s", text)
				require.LessOrEqual(t, sc.Network.Latency.Max, 4*time.Millisecond, "%s", text)
			}
		}
	}
}

func TestServicesAreNamedInScenarios(t *testing.T) {
	load := func(timeline string) (scenarios.File, error) {
		path := filepath.Join(t.TempDir(), "s.yaml")
		require.NoError(t, os.WriteFile(path, []byte("name: s\nduration: 2s\ntimeline: ["+timeline+"]\n"), 0o666))
		return scenarios.LoadFor(fixedServer(5), path)
	}
	f, err := load("{at: 1s, crash: [db_b, service(leader), leader, n5]}")
	require.NoError(t, err)
	require.Equal(t, 5, f.Scenario.Cluster.Nodes)
	require.Contains(t, string(f.Source), "crash: [n2, n1, leader, n5]")

	_, err = load("{at: 1s, crash: db_c}")
	require.ErrorContains(t, err, `did you mean "db_b"`)
	_, err = load("{at: 1s, crash: service(x)}")
	require.ErrorContains(t, err, `no node has the service "x"`)
	_, err = load("{at: 1s, crash: [db_b, py]}")
	require.Error(t, err, "both are n2")
}

func TestScenarioOfAnotherSizeIsRefused(t *testing.T) {
	f, err := scenarios.Parse("s.yaml", []byte("name: s\nduration: 1s\ncluster: {nodes: 3}"))
	require.NoError(t, err)
	r := f.Run(1, scenarios.Options{Subject: fixedServer(5, subject.Membership)})
	require.Equal(t, scenarios.Error, r.Verdict)
	require.Contains(t, r.Detail, "fixed has 5 nodes, but the scenario has 3")
}

func TestRunThatIsStoppedInItsTestIsNoPass(t *testing.T) {
	for _, name := range []string{"rules/durable-votes", "interrupt/write", "cases/election"} {
		f, err := scenarios.Load(name)
		require.NoError(t, err)
		whole := f.Run(1, scenarios.Options{})
		require.Equal(t, scenarios.Stopped, f.Run(1, scenarios.Options{StopAt: whole.Virtual * 9 / 10}).Verdict, name)
	}
}
