package narrative

import (
	"fmt"
	"slices"

	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft"
)

// This file adds the membership changes and transfers that a failure is about. A node's configuration is not visible,
// so the steps show how the node came by it, and state no cause.

// maxChangesShown covers two changes that overlap.
const maxChangesShown = 2

// addOperations adds the steps of changes and transfers, and completes a diagnosis with them.
func addOperations(f *finder, v *Violation, d Diagnosis) Diagnosis {
	switch v.kind.Rule {
	case failure.RuleKnowMembers, failure.RuleOnlyVotersCount, failure.RuleOneChange, failure.RuleOwnEntryFirst,
		failure.RuleRemovedLeader, failure.RuleVoteForAnyone:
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
		d.Text += f.propose(proposer{find: readAfterHandover}, v).Text
	}
	return d
}

// readAfterHandover returns the clause for a stale read at a leader that had started a transfer.
func readAfterHandover(f *finder, v *Violation) Diagnosis {
	read, _, answer := missedWrite(f.query, v)
	if read == nil || f.Events[answer].Answerer() == raft.None {
		return Diagnosis{}
	}
	reader := f.Nodes[f.Events[answer].Answerer()-1].At(answer)
	return handoverClause(f, reader.ID, reader.Term, answer)
}

// handoverClause names a leader's successor. A TimeoutNow that has not arrived explains nothing.
func handoverClause(f *finder, id raft.NodeID, term raft.Term, at int) Diagnosis {
	heir := addHandover(f, id, term, at)
	if heir == raft.None {
		return Diagnosis{}
	}
	f.claim(some{kinds: []wire.Kind{wire.TimeoutNow}, from: id, to: heir, term: term, delivered: true, until: at})
	return because(", after %v had sent TimeoutNow to %v", id, heir)
}

// addChanges adds the latest configuration entries, the arrival of the last one at a node, and the snapshot and the
// restart of that node since.
func addChanges(f *finder, id raft.NodeID, at int) {
	var changes []recording.Transmission
	arrived, installed := -1, -1
	for _, t := range f.trafficUpTo(at) {
		known := slices.IndexFunc(changes, func(c recording.Transmission) bool { return c.Change == t.Change })
		switch reaches := t.Delivered && t.To == id; {
		case reaches && t.Kind == wire.Snapshot:
			installed = t.Event
		case t.Change.Index == 0:
		case known < 0:
			changes, arrived, installed = append(changes, t), -1, -1
		case reaches && known == len(changes)-1 && arrived < 0:
			arrived = t.Event
		}
	}
	if len(changes) == 0 || id == raft.None {
		return
	}
	for _, t := range changes[max(len(changes)-maxChangesShown, 0):] {
		f.add(t.Event, cause)
		f.note(t.Event, fmt.Sprintf("entry %d changes the members", t.Change.Index))
	}
	last := changes[len(changes)-1]
	f.add(arrived, cause)
	f.add(installed, cause)
	f.restarted(id, last.Event, at)
	addReplacement(f, id, last, at)
}

// addReplacement adds the first append of a later leader that offers a node another entry in place of its own change.
func addReplacement(f *finder, id raft.NodeID, change recording.Transmission, at int) {
	for _, t := range f.trafficUpTo(at) {
		covers := t.Kind == wire.Append && t.Append.Prev < change.Change.Index && change.Change.Index <= t.Append.End
		if change.From == id && t.Delivered && t.To == id && t.Term > change.Term && covers && t.Change.Index == 0 {
			f.add(t.Event, cause)
			f.note(t.Event, fmt.Sprintf("this entry %d is no membership change", change.Change.Index))
			return
		}
	}
}

// addHandover adds a node's last TimeoutNow and its arrival, and returns the successor, or raft.None. A term of 0
// matches any.
func addHandover(f *finder, id raft.NodeID, term raft.Term, at int) raft.NodeID {
	for _, t := range slices.Backward(f.trafficUpTo(at)) {
		if t.Kind != wire.TimeoutNow || t.From != id || term != 0 && t.Term != term {
			continue
		}
		f.add(t.Event, cause)
		if !t.Delivered {
			return t.To
		}
	}
	return raft.None
}
