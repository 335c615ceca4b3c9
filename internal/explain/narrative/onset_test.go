package narrative

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/internal/linux/drive"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

func silence(int) []recording.Transmission { return nil }

func TestRetriesAreComparedWithTheFirstAttempt(t *testing.T) {
	var s series
	for i, size := range []string{"437 bytes", "204 bytes", "204 bytes"} {
		s = append(s, &recording.Delivery{Event: i + 1, From: 1, To: 2, Name: "InstallSnapshot", Fields: size})
	}
	q := withTraffic(3, silence).query
	require.Contains(t, s.describe(q), "; first: 437 bytes; the last 2, from 2s: 204 bytes")
	require.Equal(t, "n1 to n2: InstallSnapshot, 2 times from 2s to 3s, always: 204 bytes", s[1:].describe(q))
}

func TestPeriodHasNoGap(t *testing.T) {
	q := withTraffic(9, silence).query
	q.Events[7].Kind = recording.Gap
	p := periodOf(q, &Onset{since: 1, at: 9}, time.Second)
	require.Equal(t, [2]int{1, 6}, [2]int{p.first, p.last})
}

func TestIdleNodeBreaksTheRuleOnlyAfterItsTimeout(t *testing.T) {
	for timeout, want := range map[time.Duration]string{3 * time.Second: words.Stands, 4 * time.Second: ""} {
		q := withTraffic(3, silence).query
		q.Nodes[0].States = []state{{Up: true, Status: raftdef.Status{ID: 1}}}
		_, rule := idleNodes(q, &Violation{at: 3, Patience: timeout}, []raftdef.NodeID{1})
		require.Equal(t, want, rule)
	}
}

func TestLostWritesFitAStallOnlyIfACommittedEntryIsGone(t *testing.T) {
	for prev, want := range map[raftdef.Index]bool{54: true, 55: false} {
		f := withTraffic(9, func(second int) []recording.Transmission {
			return map[int][]recording.Transmission{8: rejectedAppend(prev, 1, 3)}[second]
		})
		had := raftdef.Status{ID: 2, LastIndex: 55, Commit: 54}
		f.Nodes[1].States = []state{{Up: true, Status: had}, {Event: 5, Status: had}, {Event: 6, Up: true, Status: had}}
		f.Events[6].Kind, f.Events[6].Node = recording.Boot, 2
		lost := []drive.Loss{{Kind: drive.Write, Path: "log", At: 3 * time.Second}, {Kind: drive.Write, At: time.Second}}
		f.PowerFailures = []sim.PowerFailure{{Node: 2, At: 5 * time.Second, Lost: lost}}
		forgot := addLoss(f, 2, &Onset{Node: 2, at: 9})
		require.Contains(t, f.notes[6][0], "has undone 2 unsynced changes")
		require.Equal(t, want, forgot)
	}
}

// withStatuses returns a run in which n2 has one state per event.
func withStatuses(decoded bool, all ...raftdef.Status) *finder {
	f := withTraffic(len(all), silence)
	f.Texts, f.Nodes[1].States = recording.NewTexts(), nil
	for i, s := range all {
		s.ID, f.Events[i].Text = 2, f.Texts.Phrase("an event")
		f.Nodes[1].States = append(f.Nodes[1].States, state{Event: i, Up: true, Decoded: decoded, Status: s})
	}
	return f
}

func TestDecodedFollowerIsNotSaidToCommit(t *testing.T) {
	for _, decoded := range []bool{true, false} {
		f := withStatuses(decoded, raftdef.Status{Term: 1}, raftdef.Status{Term: 1, Commit: 1})
		require.Equal(t, !decoded, strings.Contains(f.Sentence(1), "commits"))
	}
}

func TestArrivalOfTheCitedSnapshotIsAStep(t *testing.T) {
	f := withTraffic(5, silence)
	for _, i := range []int{2, 3} {
		e := &f.Events[i]
		e.Kind, e.RPC, e.Node = recording.Snapshot, raftdef.MsgInstallSnapshot, raftdef.NodeID(i)
	}
	addSnapshots(f, &Violation{kind: failure.SnapshotOutdated, Fields: failure.Fields{Node: 2}, at: 5}, nil)
	require.Equal(t, map[int]weight{2: itself}, f.steps)
}

func TestRecoveredTermIsNoChange(t *testing.T) {
	sentence := func(term raftdef.Term) string {
		return withStatuses(true, raftdef.Status{Term: 4}, raftdef.Status{}, raftdef.Status{Term: term}).Sentence(2)
	}
	require.NotContains(t, sentence(4), "moves")
	require.Contains(t, sentence(5), "moves to term 5")
}

func TestLaterSnapshotsMayBeProgress(t *testing.T) {
	for since, want := range map[int]int{0: 0, 1: 1} {
		f := withStatuses(true, raftdef.Status{}, raftdef.Status{})
		f.Traffic = call(wire.Snapshot, recording.Transmission{})
		f.Traffic[1].Event, f.Traffic[2].Event = 1, 1
		o := &Onset{Node: 2, Goal: verdict.Goal{Kind: verdict.CatchUp}, since: since, at: 2}
		require.Len(t, describeProgress(f.query, &Violation{}, o), want)
	}
}

func TestConflictingLogNeedsMoreThanLaterEntries(t *testing.T) {
	f := withStatuses(false, raftdef.Status{Role: raftdef.Leader, Term: 3, LastIndex: 9})
	f.Nodes[1].Logs = []recording.LogChange{{From: 1, Runs: []recording.Terms{{First: 1, Term: 3}}}}
	for term, want := range map[raftdef.Term]string{2: "conflicts with", 3: "waits for entries 5 to 9"} {
		s := state{Up: true, Status: raftdef.Status{ID: 1, Term: 3, LastIndex: 4, LastTerm: term}}
		require.Contains(t, activityOf(f.query, &s, 0), want)
	}
}

func TestRestartedVoterMayHaveLostTheEntry(t *testing.T) {
	for match, lost := range map[raftdef.Index]bool{5: true, 6: false} {
		f := withTraffic(3, func(int) []recording.Transmission {
			return call(wire.Append, recording.Transmission{Match: match})
		})
		f.Events[1].Kind, f.Events[1].Node = recording.Boot, 2
		f.Nodes[1].States = []state{{}, {Event: 1, Up: true}}
		v := &Violation{at: 3}
		v.Fields.Node, v.Fields.Index = 2, 6
		require.Equal(t, lost, f.propose(proposer{find: restartedVoter}, v).Text != "")
	}
}
