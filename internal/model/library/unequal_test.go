package library

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

func TestVoteRequestAloneShowsConflictingEntries(t *testing.T) {
	installs := all(accepts(25, 2), snapshotOf(20, true))
	campaigns := func(index, term int64) step { return sends(message(wire.PreVote, 4, index, term)) }
	requireBug(t, "conflicting-entries", "durable-promises/entry-deleted", failure.Fields{Index: 20},
		[]step{all(installs, campaigns(25, 2))},
		all(installs, campaigns(25, 3)), all(installs, restart, campaigns(25, 2)), all(accepts(25, 2), campaigns(25, 2)))
}

func TestRejectedFirstEntryIsProvenOnlyAtTheNodeThatCompactsEarly(t *testing.T) {
	rejects := handles(2, appendOf(3, 0, 5), false, 12)
	for compactor, want := range map[raftdef.NodeID]string{0: "", 1: "hashicorp/entry-after-snapshot", 2: ""} {
		stuck := all(func(w *Witness) { w.CompactsEarly(compactor) }, accepts(12, 3), rejects, rejects, rejects)
		bug, text := matchIn("v1.7.3", stuck, "progress/follower-rejects", failure.Fields{})
		require.Equal(t, want, bug)
		require.Contains(t, text, "begin at index 1")
	}
}
