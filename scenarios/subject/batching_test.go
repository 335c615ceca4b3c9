package subject_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

var smallLacks = []string{subject.Learners, subject.PreVote, subject.CheckQuorum, subject.FlowControl}

// hasty has a bug that needs a batch: it takes the commit index of a second append for one higher.
type hasty struct {
	*small.Raft
	appends int
}

func (h *hasty) Step(m *small.Message) error {
	if len(m.Entries) > 0 {
		m.Commit += raftdef.Index(min(h.appends, 1))
		h.appends++
	}
	return h.Raft.Step(m)
}

func (h *hasty) Ready(out *smallReady) bool {
	h.appends = 0
	return h.Raft.Ready(out)
}

func TestBatchesRevealTheirBugs(t *testing.T) {
	// Each boot decides whether it batches, so there are many.
	f := scenariotest.Parse(t, "duration: 2s\ncluster: {nodes: 7}\ntimeline: [{during: 900ms..1s, crash: all}]"+
		scenariotest.Writers)
	wrap := func(r *small.Raft, _ *subject.Host) smallCore { return &hasty{Raft: r} }
	for _, blocking := range []bool{false, true} {
		host := smallStepped{Blocking: blocking, Unjudged: []string{"committed-entries"}}
		single := wrapped(host, wrap)
		require.Equal(t, scenarios.Pass, f.Run(1, single).Verdict)
		require.Len(t, assess.AdapterGaps(single.Subject), 1)

		host.Batches = true
		batched := wrapped(host, wrap)
		require.Equal(t, "refinement", f.Run(1, batched).Property)
		require.Empty(t, assess.AdapterGaps(batched.Subject))
		x := f.Explain(1, batched)
		require.Contains(t, x.Text(), "batched with its next input")
	}
}

func TestCorrectCorePassesWithBatches(t *testing.T) {
	f := load(t, scenarios.Fuzz)
	for seed := range uint64(30) {
		host := smallStepped{Batches: true, Blocking: seed%2 == 0, ExactTimers: true, Lacks: smallLacks}
		r := f.Run(seed, wrapped(host, func(r *small.Raft, _ *subject.Host) smallCore { return r }))
		require.Equal(t, scenarios.Pass, r.Verdict, "seed %d: %s", seed, r.Line())
	}
}
