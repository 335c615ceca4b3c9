package library

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

func remarks(kind wire.RemarkKind, text string) step {
	return func(w *Witness) { Note(w, wire.Remark{Kind: kind, Node: 1, Text: text}) }
}

func logs(line string) step { return remarks(wire.Logged, line) }

// requireLabel requires that some runs are proven to be a bug, and that their near misses get no label.
func requireLabel(t *testing.T, bug, id string, f failure.Fields, hits []step, misses ...step) {
	t.Helper()
	for i, run := range hits {
		got, text := matchIn("v1.7.3", run, id, f)
		require.Equal(t, "hashicorp/"+bug, got, "run %d: %s", i, text)
		got, _ = matchIn("v1.7.3", run, "progress/not-applicable", f)
		require.Empty(t, got, "run %d", i)
	}
	for i, run := range misses {
		got, _ := matchIn("v1.7.3", run, id, f)
		require.Empty(t, got, "near miss %d", i)
	}
}

// lacks rejects an append because of its previous entry. n1's log ends at 25.
func lacks(previous int64) step {
	return sends(wire.Message{
		Kind: wire.AppendReply, Term: 3, LastIndex: 25, Mismatch: true, Request: new(appendOf(3, previous, 0)),
	})
}

func TestLoggedCompactionRulesOutTheLogStore(t *testing.T) {
	has, compacts := accepts(25, 3), logs("[INFO]  raft: compacting logs: from=1 to=20")
	inJSON := logs(`{"@level":"info","@message":"compacting logs","@module":"raft","from":1,"to":20}`)
	cannotWrite := handles(2, appendOf(3, 30, 0), false, 30)
	for _, loop := range []step{thrice(snapshotOf(20, true), lacks(20)), thrice(lacks(0))} {
		requireLabel(t, "entry-after-snapshot", "progress/follower-rejects", failure.Fields{},
			[]step{
				all(has, compacts, loop), all(has, inJSON, loop), all(has, compacts, restart, loop),
				all(has, compacts, lacks(26), loop), all(has, compacts, lacks(21), has, loop),
			},
			all(has, loop), all(has, compacts, lacks(21), loop), all(has, compacts, cannotWrite, loop))
	}
	requireLabel(t, "entry-after-snapshot", "progress/follower-rejects", failure.Fields{}, nil,
		all(has, compacts, thrice(snapshotOf(21, true), lacks(21))))

	early := func(w *Witness) { w.CompactsEarly(1) }
	requireLabel(t, "entry-after-snapshot", "progress/follower-rejects", failure.Fields{},
		[]step{all(early, snapshotOf(5, true), has, lacks(21), thrice(lacks(0)))},
		all(early, has, compacts, lacks(21), thrice(lacks(0))), all(early, has, cannotWrite, thrice(lacks(0))))
}

func TestUnopenedSnapshotMustBeOlderThanTheNodesOwn(t *testing.T) {
	fails := func(index int64, text string) step {
		return thrice(func(w *Witness) { w.Failed(&wire.Message{Kind: wire.Snapshot, To: 1, Index: index}, text) })
	}
	own := logs("raft: snapshot complete up to: index=30")
	restored := logs("raft: restored from snapshot: id=2-30-1 last-index=30 last-term=2 size-in-bytes=9")
	requireLabel(t, "older-snapshot", "progress/follower-needs-snapshot", failure.Fields{},
		[]step{all(own, fails(20, openError)), all(restored, fails(20, openError))},
		fails(20, openError), all(own, fails(30, openError)), all(own, fails(20, "failed to restore snapshot")),
		all(own, restart, fails(20, openError)), all(own, fails(20, openError), accepts(31, 3)))

	refusesGap := all(snapshotOf(30, true), handles(2, appendOf(3, 30, 0), false, 30))
	idle := handles(2, message(wire.Append, 3, 30, 3), true, 30)
	requireLabel(t, "older-snapshot", "progress/follower-needs-snapshot", failure.Fields{}, nil,
		all(refusesGap, idle, restart, restored, fails(20, openError)))
}

func TestStuckTransferNeedsTwoTransfersAndTheLibrarysError(t *testing.T) {
	asked, blocked := remarks(wire.TransferRequested, ""), thrice(remarks(wire.WriteAnswered, transferError+"\n"))
	stuck := all(asked, asked, blocked)
	requireLabel(t, "stuck-transfer", "progress/write-rejected", failure.Fields{Leader: 1}, []step{stuck},
		all(asked, blocked), all(asked, restart, asked, blocked), all(stuck, remarks(wire.WriteAnswered, "")),
		all(stuck, remarks(wire.WriteAnswered, "busy")), all(stuck, sends(wire.Message{Kind: wire.TimeoutNow})),
		all(asked, asked, thrice(logs(transferError))))
	requireLabel(t, "stuck-transfer", "progress/write-rejected", failure.Fields{Leader: 2}, nil, stuck)
}

func TestKeptConflictIsLabelledInItsRule(t *testing.T) {
	installs := all(accepts(25, 2), snapshotOf(20, true))
	requireLabel(t, "conflicting-entries", "log-matching/conflict-kept-after-snapshot", failure.Fields{Index: 20},
		[]step{all(installs, sends(message(wire.PreVote, 4, 25, 2)))}, all(installs, sends(message(wire.PreVote, 4, 26, 2))))
}

func TestVetoNeedsDifferentConfigurations(t *testing.T) {
	learns := func(id raftdef.NodeID, index int64, voters ...raftdef.NodeID) step {
		q := appendOf(2, index-1, 0)
		q.Entries[0] = wire.Entry{Index: index, Term: 2, Members: &wire.Members{Voters: voters}}
		return func(w *Witness) {
			w.Sent(&wire.Message{Kind: wire.AppendReply, From: id, To: 2, Term: 2, OK: true, Request: &q})
		}
	}
	const id = "progress/no-winner"
	poll := message(wire.PreVote, 3, 5, 2)
	refuses, elected := thrice(handles(3, poll, false, 0)), sends(appendOf(9, 9, 0))
	missed := all(learns(1, 1, 1, 2), learns(3, 5, 1, 2, 3))
	bareQuorum := failure.Fields{Voters: []raftdef.NodeID{1, 3}}
	requireLabel(t, "unknown-candidate", id, failure.Fields{Voters: []raftdef.NodeID{1, 2, 3}}, nil, all(missed, refuses))
	requireLabel(t, "unknown-candidate", id, bareQuorum, []step{all(missed, refuses)},
		all(missed, learns(1, 5, 1, 2, 3), restart, refuses), all(missed, refuses, elected),
		all(missed, refuses, handles(3, poll, true, 0)), all(missed, thrice(outdated(poll, 0))),
		all(missed, learns(1, 6, 1, 2), refuses))
	requireLabel(t, "unknown-candidate", id, failure.Fields{Voters: []raftdef.NodeID{2, 3}}, nil, all(missed, refuses))

	leaving := all(learns(3, 5, 1, 2, 3), learns(1, 6, 2, 3))
	requireLabel(t, "leaving-node", id, bareQuorum, []step{all(leaving, refuses)},
		all(leaving, learns(3, 6, 2, 3), refuses), all(leaving, sends(poll), refuses))
}

func TestEffectLastsUntilTheNodeReplicates(t *testing.T) {
	w := hashicorp.NewWitness(3)
	f := failure.Fields{Node: 1}
	_, known := EffectOf(w, "progress", "follower-rejects", &f)
	require.False(t, known)

	all(accepts(25, 3), thrice(lacks(0)))(w)
	effect, known := EffectOf(w, "progress", "follower-rejects", &f)
	require.True(t, known)
	all(handles(2, message(wire.Heartbeat, 3, 0, 0), true, 0), snapshotOf(20, true), restart, lacks(20))(w)
	w.Sent(&wire.Message{Kind: wire.AppendReply, From: 3, To: 2, Term: 3, OK: true, Request: new(appendOf(3, 25, 0))})
	require.False(t, effect.Over())
	accepts(26, 3)(w)
	require.True(t, effect.Over())
}

func TestReplacedEntryMustHaveBeenCommittedLate(t *testing.T) {
	const id = "committed-entries/replaced"
	announces := func(commit int64) step { return sends(appendOf(2, 3, commit)) }
	late := all(announces(4), accepts(9, 3), announces(9))
	requireLabel(t, "deposed-leader", id, failure.Fields{Term: 2, Index: 7, OtherEntryTerm: 3}, []step{late},
		all(announces(7), late), all(announces(4), accepts(9, 3), restart, announces(9)))
	requireLabel(t, "deposed-leader", id, failure.Fields{Term: 2, Index: 7, OtherEntryTerm: 1}, nil, late)
}

func TestCandidateLogsItsStaleLeader(t *testing.T) {
	poll := message(wire.PreVote, 4, 9, 2)
	refuses := thrice(logs(hasLeaderLine), handles(3, poll, false, 0))
	requireLabel(t, "stale-leader", "progress/no-winner", failure.Fields{}, []step{all(sends(poll), refuses)},
		refuses, all(sends(poll), accepts(10, 3), refuses))
}
