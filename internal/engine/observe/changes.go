package observe

import (
	"slices"

	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// ChangeObserver follows requested membership changes; see [check.Checker.ChangeRequested]. A [Mirror] that implements
// it gets these calls in place of MembersChanging.
type ChangeObserver interface {
	ChangeRequested(id raftdef.NodeID, votes bool)
	ChangeCommitted(id raftdef.NodeID, votes bool, by raftdef.NodeID)
}

// eachVote calls f for each node of a change, with whether the node is to vote.
func (w *Watch) eachVote(change *raftdef.Change, f func(id raftdef.NodeID, votes bool)) {
	for _, id := range slices.Concat(change.Join, change.Learn) {
		f(id, slices.Contains(change.Join, id) || !w.Subject.Has(subject.Learners))
	}
	for _, id := range change.Remove {
		f(id, false)
	}
}

// ChangeRequested records that a membership change is about to be requested.
func (w *Watch) ChangeRequested(change *raftdef.Change) {
	w.activities.ChangeRequested(change)
	// Such a subject decides by itself which nodes vote, or in which groups.
	if w.wire != nil && (w.wire.hasGroups || w.Subject.Capabilities().MaxVoters > 0) {
		w.MembersChanging()
		return
	}
	if o, ok := w.Mirror.(ChangeObserver); ok {
		w.eachVote(change, o.ChangeRequested)
	} else if w.Mirror != nil {
		w.Mirror.MembersChanging()
	}
	if w.wire != nil {
		w.eachVote(change, w.wire.check.ChangeRequested)
		w.wire.unsettle()
	}
}

// ChangeCommitted records that [Watch].Members has a requested change.
func (w *Watch) ChangeCommitted(change *raftdef.Change) {
	w.activities.ChangeCommitted()
	w.eachVote(change, func(id raftdef.NodeID, votes bool) {
		if o, ok := w.Mirror.(ChangeObserver); ok {
			o.ChangeCommitted(id, votes, w.membersFrom)
		}
		if w.wire == nil {
			return
		}
		// Only a command of the server file promises that its success means a commit.
		if limits := w.Subject.Capabilities().Cluster.Members; !limits.LearnedAdd && !limits.LearnedRemove {
			w.wire.check.ChangeCommitted(id, votes, w.membersFrom)
		}
	})
}

// AwaitFormation has the wire checks count all initial nodes as voters once formed returns true.
func (w *Watch) AwaitFormation(formed func() bool) { w.formed = formed }

func (ww *wireWatch) pollFormation() {
	if w := ww.w; w.formed != nil && !ww.hasGroups && w.formed() {
		w.formed = nil
		ww.check.Formed()
	}
}

// unsettle records that the secondary groups may change, and that no node is known to have the latest members.
func (ww *wireWatch) unsettle() {
	ww.groups.MembersChanging()
	for i := range ww.nodes {
		ww.nodes[i].Settled = false
	}
}
