package narrative

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft"
)

func TestLeaderIsAccusedOfUnusableAppends(t *testing.T) {
	exchange := func(a recording.Append, flaw wire.Flaw, rejected bool) []recording.Transmission {
		messages := call(wire.Append, recording.Transmission{Rejected: rejected})
		for i := range messages {
			messages[i].Term, messages[i].Append, messages[i].Flaw = 3, a, flaw
		}
		return messages
	}
	late := recording.Transmission{
		Kind: wire.AppendReply, From: 2, To: 1, Delivered: true, Rejected: true, Append: recording.Append{Term: 1},
	}
	diagnose := func(messages []recording.Transmission) Diagnosis {
		f := withTraffic(30, func(int) []recording.Transmission { return messages })
		f.Traffic = append([]recording.Transmission{late}, f.Traffic...)
		f.Nodes[0].States = []recording.State{{Up: true, Status: raft.Status{ID: 1, Term: 3, Commit: 9}}}
		return f.propose(proposer{find: unusableAppends}, &Violation{leader: 1, behind: 2, at: 30})
	}
	negative := wire.Flaw{Kind: wire.BeforeStart, Previous: -1}
	d := diagnose(exchange(recording.Append{}, negative, true))
	require.Regexp(t, "previous index -1.* late rejection of its append of term 1", d.Text)
	require.Equal(t, raft.NodeID(1), d.Node)
	require.Contains(t, diagnose(exchange(recording.Append{Term: 3}, wire.Flaw{}, false)).Text, "neither entries nor")

	require.Zero(t, diagnose(exchange(recording.Append{}, negative, false)), "the follower ignores the position")
	require.Zero(t, diagnose(exchange(recording.Append{Term: 3, End: 1}, wire.Flaw{}, true)), "the appends are valid")
	require.Zero(t, diagnose(exchange(recording.Append{Term: 3, Prev: 9, End: 9}, wire.Flaw{}, false)), "none is missing")
}

func TestEarlyCampaignShowsTheLastAppend(t *testing.T) {
	f := withTraffic(9, func(second int) []recording.Transmission {
		return map[int][]recording.Transmission{2: rejectedAppend(1, 1, 3), 5: rejectedAppend(1, 1, 3)}[second]
	})
	kind := &failure.Kind{Rule: failure.RuleResetTimer}
	f.diagnose(&Violation{kind: kind, at: 9, Fields: failure.Fields{Node: 2, Peer: 1, Term: 3}}, periodCauses)
	require.Equal(t, map[int]weight{5: itself}, f.steps)
}

func TestReaderThatKnowsTheCommitIsNotMerelyStale(t *testing.T) {
	const written, answer = 1, 9
	for learned, want := range map[int]bool{3: true, 8: false} {
		f := withTraffic(answer, func(int) []recording.Transmission { return nil })
		f.Events[answer].From, f.Events[answer].Client = 2, 1
		f.Nodes[0].States = []recording.State{
			{Up: true, Status: raft.Status{ID: 1, Role: raft.Leader, Term: 1, LastIndex: 5}},
		}
		f.Nodes[1].States = []recording.State{{Event: learned, Up: true, Status: raft.Status{ID: 2, Commit: 5}}}
		require.Equal(t, want, caughtUp(f.query, &Violation{Patience: 2 * time.Second}, written, answer))
	}
}

func TestEntryReplacedAfterARestart(t *testing.T) {
	for term, want := range map[raft.Term]raft.Index{1: 0, 2: 4} {
		q := query{&recording.Run{Nodes: []recording.Track{{WireLogs: []recording.KnownLog{
			{Event: 1, Spans: []recording.Span{{First: 1, Last: 6, Term: 1}}},
			{Event: 5, Spans: []recording.Span{{First: 1, Last: 3, Term: 1}, {First: 4, Last: 7, Term: term}}},
		}}}}}
		index, _, _ := replacedSince(q, 1, 3, 9)
		require.Equal(t, want, index)
	}
}
