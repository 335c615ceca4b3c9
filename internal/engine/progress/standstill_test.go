package progress_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/wire"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// runCommits runs two nodes whose wire shows an acknowledged entry every 10 ms, with a commit index from the test.
func runCommits(t *testing.T, commit func(now time.Duration) int64) scenarios.Result {
	const request = wire.HasTerm | wire.HasIndex | wire.HasLogTerm | wire.HasEntries | wire.HasCommit
	const outcome = wire.HasTerm | wire.HasOK
	fields := [wire.Kinds]wire.Fields{wire.Append: request, wire.AppendReply: outcome}
	tap := wire.NewTap(&wire.Dialect{Fields: fields, Paired: true, Joins: true})
	boot := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		p, err := replica.New(o)(id, env)
		r, _ := p.(*replica.Replica)
		return dubbed{scenariotest.Closed{Replica: r}, tap}, err
	}
	var tick func(w *sim.World, index int64)
	tick = func(w *sim.World, index int64) {
		q := &wire.Message{
			Kind: wire.Append, From: 1, To: 2, Has: request, Term: 1, Index: index, LogTerm: 1, Commit: commit(w.Now()),
			Entries: []wire.Entry{{Has: wire.HasTerm, Index: index + 1, Term: 1}},
		}
		reply := &wire.Message{Kind: wire.AppendReply, From: 2, To: 1, Has: outcome, Term: 1, OK: true, Request: q}
		for _, m := range []*wire.Message{q, reply} {
			tap.Sent(m)
			tap.Delivered(m)
		}
		w.At(w.Now()+10*time.Millisecond, func() { tick(w, index+1) })
	}
	const text = "duration: 500ms\ncluster: {nodes: 2}\norigin: fuzz"
	o := scenarios.Options{
		Subject: &subject.Subject{Name: "dubbed", Boot: boot, Declared: &capability.Set{Have: capability.Wire}},
		Start:   func(w *sim.World) { w.At(time.Millisecond, func() { tick(w, 1) }) },
	}
	return scenariotest.Play(t, text, scenariotest.Only(o, "monotonic"))
}

func TestGrowingLogsDoNotExtendTheWaitForACommit(t *testing.T) {
	stuck := runCommits(t, func(time.Duration) int64 { return 1 })
	require.Equal(t, "not-committed", stuck.Code, stuck.Line())
	require.Less(t, stuck.Virtual, 15*time.Second)

	slow := runCommits(t, func(now time.Duration) int64 { return int64(now / time.Second) })
	require.Equal(t, scenarios.Pass, slow.Verdict, slow.Line())
	require.Greater(t, slow.Virtual, 2*stuck.Virtual)
}
