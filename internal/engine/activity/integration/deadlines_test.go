package integration_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/generate"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// waitsForTimer returns nodes that drop a kind of message until their timers have fired twice.
func waitsForTimer(kind raftdef.MessageKind) scenarios.Options {
	fired := map[*node]int{}
	return scenariotest.Breaking(node{
		OnTimer:   func(n *node) { fired[n]++ },
		OnReceive: func(n *node, m *raftdef.Message) bool { return m.Kind == kind && fired[n] < 2 },
	})
}

// stallsSnapshots returns nodes that take only the first 8 KiB of a snapshot for a minute.
func stallsSnapshots() scenarios.Options {
	began := map[*node]time.Duration{}
	return scenariotest.Breaking(node{OnReceive: func(n *node, m *raftdef.Message) bool {
		if m.Kind != raftdef.MsgInstallSnapshot {
			return false
		}
		if began[n] == 0 {
			began[n] = n.Env.Now()
		}
		return m.Install.Offset > 8<<10 && n.Env.Now()-began[n] < time.Minute
	}})
}

func TestTimeoutSchedulesHaveDeadlines(t *testing.T) {
	const seeds = 400
	for name, broken := range map[string]scenarios.Options{
		"slow-timers": waitsForTimer(raftdef.MsgTimeoutNow), "bottleneck": stallsSnapshots(),
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(seeds) {
				s := generate.Expiries(seed, generate.Setup{})
				if !slices.Contains(script.Activities(s.Timeline), name+"-1") {
					continue
				}
				r := runEdited(s, broken)
				if r.Fields.ByDesign == "" {
					continue
				}
				require.Equal(t, scenarios.Violation, r.Verdict)
				require.Contains(t, r.Fields.ByDesign, `add "expect/`+name+`" to Waive`)
				require.NotEqual(t, r.ID, runEdited(s, broken, "expect/"+name).ID)
				require.NotEqual(t, r.ID, scenarios.File{Scenario: s}.Run(seed, broken).ID, "it is another Raft")
				return
			}
			t.Fatalf("none of %d seeds has missed a deadline", seeds)
		})
	}
}

func TestAddedEntriesVoidGeneratedDeadlines(t *testing.T) {
	f, err := scenarios.Load("fuzz-timeouts@timeline.new={during: 61s..5m, pause: leader}")
	require.NoError(t, err)
	r := f.Run(generate.Turns, scenarios.Options{})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Contains(t, r.NotJudged, "timing: the generated deadline is for the built-in Raft, without added entries")
}
