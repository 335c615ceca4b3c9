package narrative_test

import (
	"cmp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// setThreeVoters makes all nodes of a recorded run voters, and gives a term to the events that have none.
func setThreeVoters(r *recording.Run, term raftdef.Term) {
	recording.AddCommitted(r, 0, &raftdef.Configuration{Voters: []raftdef.Member{{ID: 1}, {ID: 2}, {ID: 3}}})
	for i := range r.Events {
		r.Events[i].Term = cmp.Or(r.Events[i].Term, term)
	}
}

// n2 acknowledges the first round after a sync that the vote request has started, and after the second one arrived.
func TestLeaseStartsWithTheAcknowledgedAppend(t *testing.T) {
	leads := []raftdef.Status{{ID: 1, Role: raftdef.Leader, Term: 1}}
	r := recorded(
		happens{kind: recording.ElectionTimer, node: 1, text: "n1 campaigns"},
		happens{kind: recording.AskVote, node: 2, from: 1, cause: 1, text: "n2 is asked"},
		happens{kind: recording.Vote, node: 1, from: 3, cause: 1, text: "n1 wins", now: leads},
		happens{kind: recording.Entries, node: 2, from: 1, cause: 3, number: 1, text: "n2 gets round 1"},
		happens{kind: recording.Request, node: 1, text: "n1 sends more of round 1"},
		happens{kind: recording.Entries, node: 2, from: 1, cause: 5, number: 1, text: "n2 gets more of round 1"},
		happens{kind: recording.Timer, node: 1, text: "n1 sends round 2"},
		happens{kind: recording.Heartbeat, node: 2, from: 1, cause: 7, number: 2, text: "n2 gets round 2"},
		happens{kind: recording.Sync, node: 2, cause: 2, text: "n2 completes a sync"},
		happens{kind: recording.Reply, node: 1, from: 2, cause: 9, number: 1, text: "n1 hears from n2"},
		happens{kind: recording.Request, node: 1, text: "n1 serves a read"},
	)
	setThreeVoters(r, 1)
	r.Scenario = &script.Scenario{Cluster: script.Cluster{Lease: 4 * time.Millisecond}}
	kind := failure.LeaseReadUngranted
	x := narrative.Explain(r, &narrative.Violation{
		Property: kind.Check, Code: kind.Code, Event: 11, Fields: failure.Fields{Node: 1, Term: 1},
	})
	notes := map[uint64][]string{}
	for _, step := range x.Steps {
		notes[step.Event] = step.Notes
	}
	require.Contains(t, notes[3], "here n1 begins the last round of messages that a majority acknowledges")
	require.Contains(t, notes[11], "n1 began its last majority-acknowledged round 8ms earlier, and the lease is 4ms")
}

func TestLateReplyToAnOldRoundDoesNotAgeTheLease(t *testing.T) {
	leads := []raftdef.Status{{ID: 1, Role: raftdef.Leader, Term: 1}}
	r := recorded(
		happens{kind: recording.Timer, node: 1, text: "n1 sends round 1", now: leads},
		happens{kind: recording.Timer, node: 1, text: "n1 sends round 2"},
		happens{kind: recording.Heartbeat, node: 2, from: 1, cause: 2, number: 2, text: "n2 gets round 2"},
		happens{kind: recording.Heartbeat, node: 3, from: 1, cause: 1, number: 1, text: "n3 gets round 1"},
		happens{kind: recording.Reply, node: 1, from: 2, cause: 3, number: 2, text: "n1 hears from n2"},
		happens{kind: recording.Reply, node: 1, from: 3, cause: 4, number: 1, text: "n1 hears from n3"},
		happens{kind: recording.Request, node: 1, text: "n1 serves a read"},
	)
	setThreeVoters(r, 1)
	kind := failure.LeaseReadUngranted
	x := narrative.Explain(r, &narrative.Violation{
		Property: kind.Check, Code: kind.Code, Event: 7, Fields: failure.Fields{Node: 1, Term: 1},
	})
	require.Contains(t, x.Steps[len(x.Steps)-1].Notes, "n1 began its last majority-acknowledged round 5ms earlier")
}

// n3 has been down since it refused a message in an earlier term.
func TestReplyOfAnEarlierTermDoesNotHideTheLease(t *testing.T) {
	leads := []raftdef.Status{{ID: 1, Role: raftdef.Leader, Term: 2}}
	r := recorded(
		happens{kind: recording.Refusal, node: 1, from: 3, message: recording.Event{Term: 1}, text: "n3 refuses"},
		happens{kind: recording.Timer, node: 1, text: "n1 sends round 1", now: leads},
		happens{kind: recording.Heartbeat, node: 2, from: 1, cause: 2, number: 1, text: "n2 gets round 1"},
		happens{kind: recording.Reply, node: 1, from: 2, cause: 3, number: 1, text: "n1 hears from n2"},
		happens{kind: recording.Request, node: 1, text: "n1 serves a read"},
	)
	setThreeVoters(r, 2)
	kind := failure.LeaseReadUngranted
	x := narrative.Explain(r, &narrative.Violation{
		Property: kind.Check, Code: kind.Code, Event: 5, Fields: failure.Fields{Node: 1, Term: 2},
	})
	require.Contains(t, x.Steps[len(x.Steps)-1].Notes, "n1 began its last majority-acknowledged round 3ms earlier")
}
