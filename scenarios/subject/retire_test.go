package subject_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

// retiring retires with its first read unanswered.
type retiring struct {
	*small.Raft
	host  *subject.Host
	reads map[uint64]int
}

func (r retiring) ReadIndex([]byte) { r.reads[r.host.ID]++ }

func (r retiring) Ready(out *smallReady) bool {
	if r.reads[r.host.ID] > 0 {
		r.host.Retire()
	}
	return r.Raft.Ready(out)
}

func TestRetiredCoreGetsNoRetriedRead(t *testing.T) {
	reads := map[uint64]int{}
	wrap := func(r *small.Raft, h *subject.Host) smallCore { return retiring{r, h, reads} }
	const file = "duration: 250ms\ncluster: {reads: index}\nclients: {count: 5, rate: 200/s}\n" +
		"timeline: [{at: 0s, timeout: n1}]"
	r := scenariotest.Play(t, file, wrapped(smallStepped{RetryReads: true}, wrap))
	require.Equal(t, "progress", r.Property, "members that retire must be missed: %s", r.Line())
	require.NotEmpty(t, reads)
	for _, count := range reads {
		require.Equal(t, 1, count)
	}
}
