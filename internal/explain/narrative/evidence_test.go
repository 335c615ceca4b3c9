package narrative_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/recording"
	"raftsim/raft/raftdef"
)

// happens is an event of a run that is made up. Its id is its place from 1 on, and it is a millisecond after the one before.
type happens struct {
	// message holds the data of a message.
	message    recording.Event
	kind       recording.Kind
	node, from raftdef.NodeID
	cause      uint64
	number     uint64
	text       string
	// now is what nodes are after it, down who is not up any more.
	now  []raftdef.Status
	down raftdef.NodeID
}

// recorded is a run of three nodes.
func recorded(events ...happens) *recording.Run {
	r := &recording.Run{Texts: recording.NewTexts(), Last: uint64(len(events))}
	for id := raftdef.NodeID(1); id <= 3; id++ {
		r.Nodes = append(r.Nodes, recording.Track{ID: id})
	}
	state := func(i int, up bool, s raftdef.Status) {
		t := &r.Nodes[s.ID-1]
		t.States = append(t.States, recording.State{Event: i, Up: up, Status: s})
		if s.LastIndex > 0 {
			t.Logs = append(t.Logs, recording.LogChange{Event: i, From: s.LastIndex, Runs: []recording.Terms{{First: s.LastIndex, Term: s.LastTerm}}})
		}
	}
	for i, e := range events {
		r.Events = append(r.Events, recording.Event{
			ID: uint64(i + 1), Cause: e.cause, At: time.Duration(i+1) * time.Millisecond, Kind: e.kind, Node: e.node, From: e.from, Number: e.number,
			Text: r.Texts.Phrase(e.text), RPC: e.message.RPC, Term: e.message.Term,
			PrevIndex: e.message.PrevIndex, PrevTerm: e.message.PrevTerm, Entries: e.message.Entries,
		})
		for _, s := range e.now {
			state(i, true, s)
		}
		if e.down != raftdef.None {
			state(i, false, r.Nodes[e.down-1].At(i-1).Status)
		}
	}
	return r
}

func follower(id raftdef.NodeID, term raftdef.Term, last raftdef.Index, lastTerm raftdef.Term) raftdef.Status {
	return raftdef.Status{ID: id, Term: term, LastIndex: last, LastTerm: lastTerm, DurableIndex: last}
}

func as(role raftdef.Role, s raftdef.Status) raftdef.Status {
	s.Role = role
	return s
}

// What made the difference is said at once: a message from another time, a restart, a disk that lags behind.
func TestASummaryHasWhatMadeTheDifference(t *testing.T) {
	start := happens{kind: recording.Boot, node: 1, text: "n1 starts", now: []raftdef.Status{follower(1, 1, 5, 1), follower(2, 1, 5, 1), follower(3, 1, 5, 1)}}
	stands := func(term raftdef.Term) happens {
		return happens{kind: recording.ElectionTimer, node: 1, text: "n1's election timer runs out", now: []raftdef.Status{as(raftdef.Candidate, follower(1, term, 5, 1))}}
	}
	asks := happens{kind: recording.AskVote, node: 2, from: 1, cause: 2, text: "n1 asks n2 for its vote in term 2, with a log that ends at index 5 of term 1"}
	vote := happens{kind: recording.Vote, node: 1, from: 2, cause: 3, text: "n1 gets the vote of n2 in term 2"}
	vote.message = recording.Event{RPC: raftdef.MsgVoteReply, Term: 2}
	wins := func(h happens, term raftdef.Term) happens {
		h.now = []raftdef.Status{as(raftdef.Leader, follower(1, term, 6, term))}
		return h
	}
	heartbeat := func(term, number uint64) happens {
		h := happens{kind: recording.Heartbeat, node: 2, from: 1, cause: 2, number: number}
		h.message.Term = raftdef.Term(term)
		return h
	}
	entries := happens{kind: recording.Entries, node: 2, from: 1, cause: 1, text: "n2 receives entry 9 after index 8 of term 1 from n1, leader of term 1"}
	entries.message = recording.Event{Term: 1, PrevIndex: 8, PrevTerm: 1, Entries: 1}
	for _, x := range []struct {
		property, detail string
		run              *recording.Run
		says, asks       string
	}{
		{
			"election-safety", "n1 leads term 3 with the votes of 1 of the 3 voters [n1 n2 n3]: [n1]", recorded(start, stands(2), asks, stands(3), wins(vote, 3)),
			"n1 leads term 3 with 1 of 3 votes, which is not a majority; n1 counts a vote from term 2 (paper §5.2)",
			"more than half of the voters",
		},
		{
			"election-safety", "n1 leads term 2 with the votes of 2 of the 5 voters [n1 n2 n3 n4 n5]: [n1 n2]", recorded(start, stands(2), asks, vote, wins(vote, 2)),
			"n1 leads term 2 with 2 of 5 votes, which is not a majority; " +
				"the vote from n2 is duplicated and counted twice (paper §5.2)", "more than half of the voters",
		},
		{
			"refinement", "n2 acknowledges index 5 in term 3, but is only known to match the leader up to 0: " +
				"HandleAppendEntriesRequest is not enabled",
			recorded(start, happens{kind: recording.ElectionTimer, node: 2, text: "n2's election timer runs out", now: []raftdef.Status{as(raftdef.Candidate, follower(2, 3, 5, 1))}}, heartbeat(1, 0)),
			"n2 is in term 3 but accepts a message from n1, leader of term 1; " +
				"it acknowledges the entries up to 5 (paper §5.1)", "messages from an earlier term are rejected",
		},
		{
			"refinement", "n2 confirms round 7 of n1 in term 3, and was asked for round 1 of that term at most: ConfirmLeader is not enabled",
			recorded(start, happens{kind: recording.Timer, node: 1, text: "n1's heartbeat timer fires"}, heartbeat(1, 7)),
			"n2 answers a message that n1 sent in term 1 with term 3 and echoes its round 7, " +
				"which n1 may mistake for a current confirmation (dissertation §6.4)", "numbers its heartbeat rounds",
		},
		{
			"refinement", "n2 votes for n3 in term 2, but is bound by a lease for another 31.234567ms: it has confirmed " +
				"round 7 of n1: HandleRequestVoteRequest is not enabled",
			recorded(start, start, heartbeat(1, 7), happens{kind: recording.Crash, node: 2, text: "n2 crashes", down: 2},
				happens{kind: recording.Boot, node: 2, text: "n2 starts", now: []raftdef.Status{follower(2, 1, 5, 1)}},
				happens{kind: recording.AskVote, node: 2, from: 3, cause: 1, text: "n3 asks n2 for its vote in term 2"}),
			"n2 votes for n3 in term 2 while the lease it granted to n1 has 31ms left; " +
				"n2 has restarted since then (dissertation §6.4.1; HandleRequestVoteRequest)",
			"until the lease expires",
		},
		{
			"refinement", "n2 votes for n3 in term 2 without a vote request: HandleRequestVoteRequest is not enabled",
			recorded(happens{kind: recording.Boot, node: 2, text: "n2 starts", now: []raftdef.Status{{ID: 2, Term: 1, Vote: 3}}},
				happens{kind: recording.AskVote, node: 2, from: 1, text: "n1 asks n2 for its vote in term 2", now: []raftdef.Status{{ID: 2, Term: 2, Vote: 3}}}),
			"n2 carries its vote for n3 from term 1 over into term 2 (paper §5.2)", "clears its vote",
		},
		{
			"refinement", "n1, leader of term 2, commits index 6 with 1 copies of 3, on [n2] of [n1 n2 n3]: " +
				"AdvanceCommitIndex is not enabled",
			recorded(start, stands(2), happens{kind: recording.Reply, node: 1, from: 2, text: "n1 hears that n2 has its log up to index 6", now: []raftdef.Status{
				{ID: 1, Role: raftdef.Leader, Term: 2, LastIndex: 6, LastTerm: 2, DurableIndex: 5, Commit: 6}}}),
			"n1 commits entry 6, which only 1 of the 3 voters have acknowledged in term 2: n2; " +
				"its own copy would complete a majority, " +
				"but it has synced its log only up to index 5 (paper §5.3; AdvanceCommitIndex)", "more than half of the voters",
		},
		{
			"refinement", "n1 sends n2 an entry of term 2 at index 5 in term 2, and has one of term 1 there: AppendEntries is not enabled",
			recorded(start, stands(2), happens{kind: recording.Vote, node: 1, from: 2, text: "n1 gets the vote of n2 in term 2", now: []raftdef.Status{as(raftdef.Leader, follower(1, 2, 5, 2))}}),
			"n1, leader of term 2, overwrites its own entry 5 of term 1 (paper §5.3, Leader Append-Only)", "only appends",
		},
		{"no-panic", "n2 panicked: out of range", recorded(start, entries), "n2 panicked: out of range",
			"rejects entries unless its log has the preceding entry"},
	} {
		x.run.Events[len(x.run.Events)-1].ID = 99
		v := narrative.Violation{Property: x.property, Detail: x.detail, Nodes: []raftdef.NodeID{1}, Event: 99}
		told := narrative.Explain(x.run, &v)
		require.Equal(t, x.says, told.Summary)
		require.Contains(t, told.Rule, x.asks)
	}
}

func TestMessageStormIsACauseOfItsOwn(t *testing.T) {
	start := happens{kind: recording.Boot, node: 1, text: "n1 starts", now: []raftdef.Status{follower(1, 1, 5, 1)}}
	x := narrative.Explain(recorded(start), &narrative.Violation{Property: "progress", Code: "message-storm"})
	require.Equal(t, narrative.MessageStorm, x.Cause)
	require.Contains(t, x.Summary, "message storm")
}
