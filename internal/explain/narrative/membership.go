package narrative

import (
	"fmt"
	"slices"

	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file adds the membership changes and transfers that a failure is about.

// maxChangesShown covers two changes that overlap.
const maxChangesShown = 2

// addOperations adds the steps of changes and transfers, and completes a diagnosis with them.
func addOperations(f *finder, v *Violation, d Diagnosis) Diagnosis {
	switch v.kind.Rule {
	case failure.RuleKnowMembers, failure.RuleOnlyVotersCount, failure.RuleOneChange, failure.RuleOwnEntryFirst,
		failure.RuleRemovedLeader, failure.RuleVoteForAnyone, failure.RuleJoint:
		addChanges(f, v.Fields.Node, v.at)
	case failure.RuleMajorityVotes, failure.RuleMajorityCopies, failure.RuleAnswerCommitted:
		learners := f.Learners(v.at)
		if len(learners) > 0 || !slices.EqualFunc(f.Voters(0), f.Voters(v.at), slices.Equal) {
			addChanges(f, v.Fields.Node, v.at)
		}
		if len(learners) > 0 {
			f.note(v.at, "the learners are "+failure.List(learners))
		}
	case failure.RuleTransfer:
		addHandover(f, v.Fields.Node, 0, v.at)
	case failure.RuleStaleTerm, failure.RuleSuccessorVotes:
		addHandover(f, v.Fields.Peer, v.Fields.OtherTerm, v.at)
	}
	if d.Name == "deposed-leader-read" {
		d.Text += f.diagnose(v, []proposer{
			readAtDeposed(handoverClause), readAtDeposed(nonVoterClause), readAtDeposed(restartedVoterClause),
		}).Text
	}
	// The other causes of a miscount assume that the node knows its voters.
	if d.Text == "" || slices.Contains([]string{"commit-assumed", "replies-miscounted"}, d.Name) {
		if wrong := f.diagnose(v, configurationCauses); wrong.Text != "" {
			return wrong.or(d)
		}
	}
	return d
}

// handoverClause names a leader's successor. A TimeoutNow that has not arrived explains nothing.
func handoverClause(f *finder, id raftdef.NodeID, term raftdef.Term, at int) Diagnosis {
	heir := addHandover(f, id, term, at)
	if heir == raftdef.None {
		return Diagnosis{}
	}
	f.claim(some{kinds: []wire.Kind{wire.TimeoutNow}, from: id, to: heir, term: term, delivered: true, until: at})
	return because(", after %v had sent TimeoutNow to %v", id, heir)
}

// changeHistory lists the first transmission of each configuration entry, and what has become of the last at one node.
type changeHistory struct {
	changes []recording.Transmission
	// The events, or -1, in which that entry has reached the node, a snapshot has since, and a later leader has offered
	// it another entry in place of its own.
	arrived, installed, replaced int
}

func historyOfChanges(q query, id raftdef.NodeID, at int) changeHistory {
	h := changeHistory{nil, -1, -1, -1}
	for _, t := range q.trafficUpTo(at) {
		known := slices.IndexFunc(h.changes, func(c recording.Transmission) bool { return c.Change == t.Change })
		switch last := len(h.changes) - 1; {
		case t.Change.Index > 0 && known < 0:
			h = changeHistory{append(h.changes, t), -1, -1, -1}
		case !t.Delivered || t.To != id || last < 0:
		case t.Kind == wire.Snapshot:
			h.installed = t.Event
		case known == last && h.arrived < 0:
			h.arrived = t.Event
		case h.replaced < 0 && replacesChange(t, h.changes[last]):
			h.replaced = t.Event
		}
	}
	return h
}

func replacesChange(t, change recording.Transmission) bool {
	return t.Kind == wire.Append && t.To == change.From && t.Term > change.Term && t.Change.Index == 0 &&
		t.Append.Prev < change.Change.Index && change.Change.Index <= t.Append.End
}

// addChanges adds the latest configuration entries, the arrival or replacement of the last one at a node, and the
// snapshot and the restart of that node since.
func addChanges(f *finder, id raftdef.NodeID, at int) {
	h := historyOfChanges(f.query, id, at)
	if len(h.changes) == 0 || id == raftdef.None {
		return
	}
	for _, t := range h.changes[max(len(h.changes)-maxChangesShown, 0):] {
		f.add(t.Event, cause)
		f.note(t.Event, fmt.Sprintf("entry %d changes the members", t.Change.Index))
	}
	last := h.changes[len(h.changes)-1]
	f.add(h.arrived, cause)
	f.add(h.installed, cause)
	f.restarted(id, last.Event, at)
	if h.replaced >= 0 {
		f.add(h.replaced, cause)
		f.note(h.replaced, fmt.Sprintf("this entry %d is no membership change", last.Change.Index))
	}
}

// addHandover adds a node's last TimeoutNow and its arrival, and returns the successor, or raftdef.None. A term of 0
// matches any.
func addHandover(f *finder, id raftdef.NodeID, term raftdef.Term, at int) raftdef.NodeID {
	for _, t := range slices.Backward(f.trafficUpTo(at)) {
		if t.Kind != wire.TimeoutNow || t.From != id || term != 0 && t.Term != term {
			continue
		}
		f.add(t.Event, cause)
		if !t.Delivered {
			return t.To
		}
	}
	return raftdef.None
}
