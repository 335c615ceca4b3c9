package narrative_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// summaryOf explains a failure of n1 in an event that takes it from one state to another.
func summaryOf(k *failure.Kind, f failure.Fields, was raftdef.Status, event happens, is raftdef.Status) string {
	f.Node, event.node, event.cause, event.now = 1, 1, 1, []raftdef.Status{is}
	r := recorded(happens{kind: recording.Boot, node: 1, now: []raftdef.Status{was}}, event)
	return narrative.Explain(r, &narrative.Violation{Property: k.Check, Code: k.Code, Fields: f, Event: 2}).Summary
}

func fromN2(kind recording.Kind, rpc raftdef.MessageKind, term raftdef.Term) happens {
	return happens{kind: kind, from: 2, message: recording.Event{RPC: rpc, Term: term}}
}

func TestConfigurationIsOverwrittenOnlyIfItsEntryChanged(t *testing.T) {
	summary := func(lastTerm raftdef.Term) string {
		was, is := follower(1, 2, 6, 1), follower(1, 2, 6, lastTerm)
		was.ConfigurationIndex, is.ConfigurationIndex = 6, 6
		return summaryOf(failure.ConfigOutdated, failure.Fields{Index: 4, OtherIndex: 6}, was, happens{}, is)
	}
	require.Contains(t, summary(2), "overwritten entry 6")
	require.NotContains(t, summary(1), "overwritten")
}

func TestVoteLacksASyncOnlyIfItIsInMemory(t *testing.T) {
	summary := func(asked raftdef.Term, vote raftdef.NodeID) string {
		s, request := raftdef.Status{ID: 1, Term: 3, Vote: vote}, fromN2(recording.AskVote, raftdef.MsgRequestVote, asked)
		return summaryOf(failure.VoteNotSynced, failure.Fields{Peer: 2, Term: 3}, s, request, s)
	}
	require.Contains(t, summary(3, 2), "reported as persisted")
	require.Contains(t, summary(2, 0), "grants n2's vote request of term 2")
	require.Contains(t, summary(3, 0), "neither in memory nor on disk")
}

func TestCommitNamesTheCopiesThatDoNotCount(t *testing.T) {
	summary := func(replyTerm raftdef.Term, copies uint64) string {
		s := raftdef.Status{ID: 1, Role: raftdef.Leader, Term: 3, LastIndex: 6, DurableIndex: 5}
		f := failure.Fields{Term: 3, Index: 6, Count: copies, Limit: 3, Voters: []raftdef.NodeID{1, 2, 3}}
		return summaryOf(failure.CommitsByMinority, f, s, fromN2(recording.Reply, raftdef.MsgAppendReply, replyTerm), s)
	}
	require.Contains(t, summary(0, 1), "the acknowledgement from n2 has term 0")
	require.Contains(t, summary(3, 1), "its own copy")
	require.NotRegexp(t, "own copy|from n2|on disk", summary(3, 0))
}

func TestOldVoteIsCountedOnlyIfItElects(t *testing.T) {
	summary := func(role raftdef.Role) string {
		s, vote := follower(1, 3, 6, 1), fromN2(recording.Vote, raftdef.MsgVoteReply, 2)
		return summaryOf(failure.VoteChanged, failure.Fields{Term: 3}, s, vote, as(role, s))
	}
	require.Contains(t, summary(raftdef.Leader), "counts a vote")
	require.NotContains(t, summary(raftdef.Follower), "counts a vote")
}

func TestAcknowledgementLacksASyncOnlyIfTheEntryIsWritten(t *testing.T) {
	summary := func(last raftdef.Index) string {
		s := follower(1, 3, last, 3)
		return summaryOf(failure.AckNotSynced, failure.Fields{Index: 6, Last: 5}, s, happens{}, s)
	}
	require.Contains(t, summary(5), "has not written that entry")
	require.NotContains(t, summary(6), "has not written")
}
