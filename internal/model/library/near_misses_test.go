package library

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// requireBug requires that some runs are or resemble a bug, and that their near misses do not.
func requireBug(t *testing.T, bug, id string, f failure.Fields, hits []step, misses ...step) {
	t.Helper()
	for i, run := range append(hits, misses...) {
		_, text := matchIn("", run, id, f)
		require.Equal(t, i < len(hits), strings.Contains(text, Find("hashicorp/"+bug).Link()), "run %d: %s", i, text)
	}
}

func accepts(index, term int64) step { return handles(2, appendOf(term, index-1, 0), true, 0) }

func snapshotOf(index int64, ok bool) step {
	return handles(2, message(wire.Snapshot, 3, index, 3), ok, 0)
}

// outdated refuses a request from term 9.
func outdated(q wire.Message, last int64) step {
	return sends(wire.Message{Kind: q.Kind + 1, Term: 9, LastIndex: last, Request: &q})
}

func TestWitnessIgnoresWhatItCannotAttribute(t *testing.T) {
	led := sends(appendOf(2, 5, 4))
	run, f := all(led, accepts(7, 3), led), failure.Fields{Node: 1, Term: 2, EntryTerm: 3}
	for _, l := range []*Library{nil, &etcd} {
		w := l.NewWitness(3)
		require.Nil(t, w)
		all(run, restart)(w)
		_, text := w.Match("monotonic", "sent-entry-from-later-term", &f)
		require.Empty(t, text)
	}
	f.RaftGroup = "second"
	requireBug(t, "deposed-leader", "monotonic/sent-entry-from-later-term", f, nil, run)

	w := hashicorp.NewWitness(3)
	require.Equal(t, []raftdef.NodeID{1, 2, 3}, w.ids())
	for _, id := range []raftdef.NodeID{raftdef.None, 4, 5} {
		w.Sent(&wire.Message{Kind: wire.Vote, From: id, Term: 1})
		require.Zero(t, *w.node(id))
	}
	require.Contains(t, Find("hashicorp/torn-vote").Upstream, "/661")
	require.Empty(t, Find("hashicorp/stale-leader").Upstream)
}

func TestLateCommitNeedsAnEarlierLeadership(t *testing.T) {
	announces := func(commit int64) step { return sends(appendOf(2, 7, commit)) }
	requireBug(t, "deposed-leader", "committed-entries/not-acknowledged", failure.Fields{Term: 2, Index: 7},
		[]step{all(announces(4), accepts(7, 3), announces(7))},
		all(accepts(7, 3), announces(7)), all(announces(4), announces(7)),
		all(announces(7), accepts(7, 3), announces(4), announces(7)))
}

func TestHeartbeatMustOverlapTheChangeOfTerm(t *testing.T) {
	beat, asked := message(wire.Heartbeat, 2, 0, 0), message(wire.Vote, 3, 9, 2)
	heard, votes, poll := handles(2, beat, true, 0), handles(3, asked, true, 0), message(wire.PreVote, 3, 9, 2)
	polled := func(ok bool) step { return receives(3, wire.Message{Kind: wire.PreVoteReply, Term: 3, OK: ok}) }
	requireBug(t, "heartbeat-race", "monotonic/answered-in-earlier-term", failure.Fields{Term: 2, OtherTerm: 3},
		[]step{
			all(receives(3, asked), heard), all(receives(2, beat), votes), all(heard, votes, heard),
			all(sends(poll), heard, sends(asked)), all(polled(false), heard, votes),
			all(receives(3, wire.Message{Kind: wire.VoteReply, Term: 3, OK: true}), heard),
		},
		heard, all(votes, heard, votes), all(heard, sends(poll), sends(asked)), all(polled(true), heard, votes),
		all(handles(3, poll, true, 0), heard, votes), all(handles(2, beat, false, 0), votes),
		all(heard, votes, outdated(beat, 0)))
	requireBug(t, "heartbeat-race", "election-safety/two-leaders", failure.Fields{Term: 2}, nil, heard,
		all(sends(message(wire.Vote, 1, 0, 0)), sends(appendOf(1, 0, 0)), heard))
}

func TestOlderSnapshotMustUndoAnAcknowledgement(t *testing.T) {
	installs, refuses := snapshotOf(20, true), handles(2, appendOf(3, 20, 20), false, 20)
	requireBug(t, "older-snapshot", "progress/follower-stuck-at-snapshot", failure.Fields{Peer: 1, Index: 25},
		[]step{all(accepts(10, 3), accepts(25, 3), accepts(10, 3), installs)},
		all(accepts(25, 2), accepts(10, 3), installs), all(accepts(25, 3), installs, thrice(refuses)),
		all(snapshotOf(25, false), installs), all(sends(message(wire.Vote, 2, 25, 1)), installs))

	halt := failure.Fields{Reason: "panic: log not found", Index: 99}
	requireBug(t, "older-snapshot", "no-panic/halt", halt, nil, all(accepts(20, 3), installs, restart))
	bug, _ := matchIn("v1.7.3", all(snapshotOf(25, true), installs, restart), "no-panic/halt", halt)
	require.Equal(t, "hashicorp/older-snapshot", bug)
}

func TestRepliesOrderSnapshotsThatArriveTogether(t *testing.T) {
	old, recent := message(wire.Snapshot, 3, 25, 3), message(wire.Snapshot, 3, 50, 3)
	arrive := all(handles(2, message(wire.Append, 3, 0, 0), true, 0), receives(2, old), receives(2, recent))
	requireBug(t, "older-snapshot", "durable-promises/entry-deleted", failure.Fields{Index: 26},
		[]step{all(arrive, replies(2, recent, true, 0), replies(2, old, true, 0))},
		all(arrive, replies(2, old, true, 0), replies(2, recent, true, 0)),
		all(arrive, replies(2, recent, true, 0), replies(2, old, false, 0)))
}

func TestRejectionsMustFollowTheInstalledSnapshot(t *testing.T) {
	const stuck = "progress/follower-rejects"
	installs := snapshotOf(20, true)
	refuses := func(previous, last int64) step {
		rejection := wire.Message{Kind: wire.AppendReply, Term: 3, LastIndex: last, Mismatch: true}
		rejection.Request = new(appendOf(3, previous, 0))
		return thrice(sends(rejection))
	}
	requireBug(t, "entry-after-snapshot", stuck, failure.Fields{},
		[]step{all(accepts(20, 3), installs, refuses(20, 25)), all(accepts(25, 3), refuses(0, 25))},
		all(accepts(19, 3), installs, refuses(20, 25)), all(accepts(20, 3), installs, refuses(20, 20)),
		all(accepts(25, 3), refuses(0, 26)), all(accepts(25, 3), refuses(0, 25), accepts(26, 3)))
	requireBug(t, "conflicting-entries", stuck, failure.Fields{},
		[]step{all(installs, refuses(20, 20))},
		all(installs, refuses(20, 19)), all(installs, refuses(21, 25)), all(snapshotOf(20, false), refuses(20, 25)),
		refuses(0, 25), all(installs, thrice(outdated(appendOf(3, 20, 0), 25))),
		all(accepts(20, 3), installs, refuses(20, 20)))
}

func TestStaleLeaderEndsWithALeadersMessage(t *testing.T) {
	beat, rival := message(wire.Heartbeat, 4, 0, 0), message(wire.PreVote, 4, 9, 2)
	misled, refuses := all(sends(message(wire.Vote, 3, 9, 2)), snapshotOf(5, true)), thrice(handles(3, rival, false, 0))
	requireBug(t, "stale-leader", "progress/no-winner", failure.Fields{},
		[]step{all(misled, refuses, outdated(beat, 0))},
		all(misled, refuses, handles(2, beat, true, 0)), all(misled, refuses, accepts(10, 4)),
		all(misled, refuses, sends(appendOf(5, 9, 0))), all(misled, thrice(handles(3, rival, true, 0))),
		all(misled, thrice(outdated(rival, 0))))
}

func TestTornVoteNeedsAVoteAndAnInterruptedRequest(t *testing.T) {
	earlier, asked := message(wire.Vote, 2, 5, 1), message(wire.Vote, 3, 5, 1)
	voted, torn := handles(2, earlier, true, 0), all(receives(3, asked), restart)
	requireBug(t, "torn-vote", "leader-completeness/vote-for-stale-log-after-restart", failure.Fields{Peer: 2, Term: 3},
		[]step{all(voted, torn)},
		all(voted, receives(2, asked), restart), all(voted, handles(3, asked, false, 0), restart),
		all(handles(2, earlier, false, 0), torn), all(handles(2, message(wire.PreVote, 2, 5, 1), true, 0), torn))
}
