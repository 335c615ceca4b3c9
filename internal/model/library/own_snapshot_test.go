package library

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
)

func TestOwnSnapshotNeedsALastIndexThatFellWithinOneBoot(t *testing.T) {
	const deleted, staleVote = "durable-promises/entry-deleted", "leader-completeness/vote-for-stale-log"
	installs := all(accepts(12, 3), snapshotOf(20, true))
	refuses := func(last int64) step { return handles(2, appendOf(3, 20, 20), false, last) }
	at20 := failure.Fields{Index: 20}
	requireBug(t, "own-snapshot", deleted, at20,
		[]step{all(installs, refuses(12)), all(installs, sends(message(wire.PreVote, 4, 12, 3)))},
		all(installs, restart, refuses(12)), all(installs, refuses(20)), all(installs, refuses(0)),
		all(installs, accepts(21, 3), refuses(12)), all(installs, snapshotOf(15, true), refuses(12)),
		all(accepts(12, 3), snapshotOf(20, false), refuses(12)))
	requireBug(t, "own-snapshot", deleted, failure.Fields{Index: 21}, nil, all(installs, refuses(12)))
	requireBug(t, "own-snapshot", staleVote, at20, []step{installs},
		all(installs, restart), all(accepts(25, 2), snapshotOf(20, true)))

	bug, _ := matchIn("v1.7.3", all(installs, refuses(12)), deleted, at20)
	require.Equal(t, "hashicorp/own-snapshot", bug)
	require.Contains(t, Find(bug).Link(), "#a-nodes-own-snapshot")
}

func TestRejectionTimerIsLabelledInEveryVersion(t *testing.T) {
	const id = "progress/campaigns-after-rejection"
	rejects := handles(2, appendOf(3, 20, 20), false, 12)
	for _, version := range []string{"v1.7.3", "v1.3.11", "", "v1.7.3, replaced by ../raft"} {
		bug, _ := matchIn(version, rejects, id, failure.Fields{Term: 3})
		require.Equal(t, "hashicorp/rejection-timer", bug, version)
	}
	for _, run := range []step{accepts(21, 3), outdated(appendOf(3, 20, 20), 12), all(rejects, restart)} {
		bug, text := matchIn("v1.7.3", run, id, failure.Fields{Term: 3})
		require.Empty(t, bug+text)
	}
	bug, _ := matchIn("v1.7.3", rejects, "progress/campaigns-after-vote", failure.Fields{Term: 3})
	require.Empty(t, bug)
}
