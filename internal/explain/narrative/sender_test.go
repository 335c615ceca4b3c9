package narrative

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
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
		f.Nodes[0].States = []recording.State{{Up: true, Status: raftdef.Status{ID: 1, Term: 3, Commit: 9}}}
		return f.propose(proposer{find: unusableAppends}, &Violation{leader: 1, behind: 2, at: 30})
	}
	negative := wire.Flaw{Kind: wire.BeforeStart, Previous: -1}
	d := diagnose(exchange(recording.Append{}, negative, true))
	require.Regexp(t, "previous index -1.* late rejection of its append of term 1", d.Text)
	require.Equal(t, raftdef.NodeID(1), d.Node)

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
			{Up: true, Status: raftdef.Status{ID: 1, Role: raftdef.Leader, Term: 1, LastIndex: 5}},
		}
		f.Nodes[1].States = []recording.State{{Event: learned, Up: true, Status: raftdef.Status{ID: 2, Commit: 5}}}
		require.Equal(t, want, caughtUp(f.query, &Violation{Patience: 2 * time.Second}, written, answer))
	}
}

func TestEntryReplacedAfterARestart(t *testing.T) {
	for term, want := range map[raftdef.Term]raftdef.Index{1: 0, 2: 4} {
		q := query{&recording.Run{Nodes: []recording.Track{{WireLogs: []recording.KnownLog{
			{Event: 1, Spans: []recording.Span{{First: 1, Last: 6, Term: 1}}},
			{Event: 5, Spans: []recording.Span{{First: 1, Last: 3, Term: 1}, {First: 4, Last: 7, Term: term}}},
		}}}}}
		index, _, _ := replacedSince(q, 1, 3, 9)
		require.Equal(t, want, index)
	}
}

// withStates returns a run of four events, in which n1 changes its state at the first and at the last.
func withStates(first, last raftdef.Status, events ...event) *finder {
	for i := range events {
		events[i].ID = uint64(i + 1)
	}
	states := []recording.State{
		{Up: true, Shows: subject.ShowsAll, Status: first}, {Event: 3, Up: true, Shows: subject.ShowsAll, Status: last},
	}
	return newFinder(&recording.Run{Events: events, Nodes: []recording.Track{{ID: 1, States: states}, {ID: 2}}})
}

func TestPanicAtAnAppendWithoutATermAccusesItsSender(t *testing.T) {
	for term, want := range map[raftdef.Term]raftdef.NodeID{0: 1, 2: raftdef.None} {
		arrival := event{Kind: recording.Heartbeat, Cause: 2, Node: 2, From: 1, PrevIndex: 3, PrevTerm: term}
		f := withStates(raftdef.Status{}, raftdef.Status{}, event{}, event{}, event{}, arrival)
		f.Nodes[0].Logs = []recording.LogChange{{From: 1, Runs: []recording.Terms{{First: 1, Term: 2}}}}
		require.Equal(t, want, termlessTrigger(f, &Violation{at: 3}).Node)
	}
}

func TestSnapshotIsNamedOnlyIfTheLogEndsAtIt(t *testing.T) {
	arrival := event{Kind: recording.Snapshot, RPC: raftdef.MsgInstallSnapshot, Node: 1, From: 2}
	for base, want := range map[raftdef.Index]uint64{0: 0, 7: 0, 8: 2} {
		f := withStates(raftdef.Status{LastIndex: 9}, raftdef.Status{LastIndex: 8, Base: base}, event{}, arrival, event{}, event{})
		require.Equal(t, want, truncatingSnapshot(f, &Violation{at: 3, Fields: failure.Fields{Node: 1}}).Damage.Event)
	}
}

func TestLastTermThatChangesInARestart(t *testing.T) {
	boot := event{Kind: recording.Boot, Node: 1}
	for last, want := range map[raftdef.Index]uint64{40: 3, 41: 0} {
		f := withStates(raftdef.Status{}, raftdef.Status{}, boot, event{}, boot, event{})
		f.Nodes[0].States[0].Decoded = true
		f.Nodes[0].WireLogs = []recording.KnownLog{{Spans: []recording.Span{{First: 1, Last: 40, Term: 1}}}}
		v := &Violation{at: 3, Fields: failure.Fields{Node: 1, Last: last, EntryTerm: 40}}
		require.Equal(t, want, misreadLogEnd(f, v).Damage.Event)
	}
}

func TestRepeatedSnapshotPointsToItsFirstMessage(t *testing.T) {
	arrival := event{Kind: recording.Snapshot, RPC: raftdef.MsgInstallSnapshot, Node: 1, From: 2}
	f := withStates(raftdef.Status{}, raftdef.Status{}, event{}, arrival, arrival, event{}, arrival)
	addArrival(f, 4, itself)
	require.Equal(t, map[int]weight{1: itself, 4: itself}, f.steps)
	require.Equal(t, []string{"its first message arrived at 0s"}, f.notes[4])
}

func TestOnlyABatchOfAppliedEntriesIsNoted(t *testing.T) {
	for applied, want := range map[raftdef.Index][]string{3: nil, 4: {"n1's applied index goes from 2 to 4"}} {
		f := withStates(raftdef.Status{Applied: 2}, raftdef.Status{Applied: applied}, make([]event, 4)...)
		noteApplied(f, 3)
		require.Equal(t, want, f.notes[3])
	}
}

func TestAccountKeepsACutThatIsNoAction(t *testing.T) {
	f := withStates(raftdef.Status{}, raftdef.Status{}, make([]event, 2*accountSteps)...)
	f.Spells = []recording.Spell{{Kind: recording.CutOff, Node: 1, From: 1, To: -1}}
	for i := range f.Events {
		f.Events[i].Kind = recording.Heartbeat
		f.add(i, cause)
	}
	kept := f.shorten(f.choose(), &Diagnosis{}, Violation{at: len(f.Events) - 1}.resolved())
	require.Contains(t, kept, 1)
	require.NotContains(t, kept, 2)
}
