package subject_test

import (
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

// repetitive is a small Raft that hands out the last entries of its log again with everything that it does.
type repetitive struct {
	*small.Raft
	host *subject.Host
}

func (r repetitive) Ready(out *subject.Ready[*small.Message]) bool {
	if !r.Raft.Ready(out) {
		return false
	}
	end := raftdef.Index(math.MaxUint64)
	if len(out.Entries) > 0 {
		end = out.Entries[0].Index - 1
	}
	before := r.host.Entries(1, end)
	out.Entries = append(before[max(0, len(before)-3):], out.Entries...)
	return true
}

// An entry that is on the disk is there while it is written again: what was acknowledged is not taken back.
func TestEntriesThatAreWrittenAgain(t *testing.T) {
	under := subject.Stepped[*small.Message]{Name: "repetitive", New: func(h *subject.Host) (subject.Core[*small.Message], error) {
		core, err := small.New(h)
		return repetitive{core.(*small.Raft), h}, err
	}}.Subject()
	const file = `
duration: 6s
timeline:
  - at: 0s
    disk: {unsynced: torn}
    on: all
  - repeat: 5
    every: 700ms
    timeline:
      - during: 1s..1300ms
        crash: random(1)
expect:
  - always: safety
  - history: linearizable`
	for seed := range uint64(5) {
		r := scenariotest.Parse(t, file+scenariotest.Writers).Run(seed, scenarios.Options{Subject: under})
		require.Equal(t, scenarios.Pass, r.Verdict, "seed %d: %s", seed, r.Line())
	}
}

// relisting hands out its whole log with every Ready. It adds skew to the term of the last compacted entry.
type relisting struct {
	*small.Raft
	skew      raftdef.Term
	compacted raftdef.Index
}

func (r *relisting) Compact(to raftdef.Index) error {
	r.compacted = to
	return nil
}

func (r *relisting) Ready(out *smallReady) bool {
	more := r.Raft.Ready(out)
	out.Entries = slices.Clone(*subject.Field[[]raftdef.Entry](r.Raft, "log"))
	if r.compacted > 0 {
		out.Entries[r.compacted-1].Term += r.skew
	}
	return more
}

func TestCompactedEntriesMayBeListedAgain(t *testing.T) {
	run := func(skew raftdef.Term) scenarios.Result {
		wrap := func(r *small.Raft, _ *subject.Host) smallCore { return &relisting{Raft: r, skew: skew} }
		const file = "duration: 1s\ncluster: {snapshot_every: 10, snapshot_keep: 2}"
		return scenariotest.Play(t, file+scenariotest.Writers, adapted(wrap))
	}
	r := run(0)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Contains(t, run(1).Detail, "An entry that a snapshot covers never changes.")
}

// truncating cuts its log after every append of several entries.
type truncating struct{ *small.Raft }

func (c truncating) Step(m *small.Message) error {
	log, end := subject.Field[[]raftdef.Entry](c.Raft, "log"), int(m.Index)+len(m.Entries)
	if len(m.Entries) > 1 && end < len(*log) {
		*log = slices.Clip((*log)[:m.Index])
		*subject.Field[raftdef.Index](c.Raft, "written") = m.Index
	}
	return c.Raft.Step(m)
}

func TestLateAppendHasSeveralEntries(t *testing.T) {
	f := load(t, "rules/late-appends")
	for seed := range uint64(5) {
		r := f.Run(seed, adapted(func(r *small.Raft, _ *subject.Host) smallCore { return r }))
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		r = f.Run(seed, adapted(func(r *small.Raft, _ *subject.Host) smallCore { return truncating{r} }))
		require.Equal(t, scenarios.Violation, r.Verdict, "seed %d", seed)
	}
}
