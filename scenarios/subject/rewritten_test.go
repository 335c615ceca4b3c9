package subject_test

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/scenariotest"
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
