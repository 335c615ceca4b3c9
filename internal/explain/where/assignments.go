package where

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file chooses the state that a failure is about, and finds its last assignments in the history.

const maxAssignments = 5

// findAssignments adds those of the topic's variables, of the deciding condition's operands, and of the other fields
// that the act has read. It returns the operands whose assignments the history lacks.
func (q *inquiry) findAssignments() (unrecorded []string) {
	action := q.passages[0]
	if q.about.recovers {
		q.findLostState(action)
		return nil
	}
	for _, v := range slices.Compact(slices.Clone(q.about.watched)) {
		q.findWatched(v)
	}
	if slices.Contains(q.about.watched, matchState) && q.all.reelected(action.Node, action.LastEvent) {
		q.addAssignments(action.Node, action.LastEvent, 1, storing(roleState.has)) // a new leader must reset them
	}
	watched := len(q.assignments)
	unrecorded = q.followOperands()
	if q.about.inputs {
		const maxInputs = 3
		inputs := slices.DeleteFunc(q.inputs(), func(field string) bool { return !isIndexed(field) })
		for _, field := range inputs[:min(len(inputs), maxInputs)] {
			q.addAssignments(action.Node, action.LastEvent, 1, storing(func(other string) bool { return other == field }))
		}
	}
	for i := watched; i < len(q.assignments) && !q.about.crash && !q.about.contents; i++ {
		q.assignments[i].operand = true
	}
	return unrecorded
}

// findWatched adds the assignments of one of the topic's variables.
func (q *inquiry) findWatched(v variable) {
	count := len(slices.DeleteFunc(slices.Clone(q.about.watched), func(other variable) bool { return other != v }))
	at, wanted := q.passages[0], v.has
	switch v {
	case nextState, matchState: // only a leader has these
		at = cmp.Or(q.passageWith(func(p *passage) bool { return p.of.message.IsReply() }), at)
	case timerState: // the campaign restarts the timer too
		at = cmp.Or(q.passageWith(func(p *passage) bool { return p.of.decisive }), at)
	}
	if v == q.about.watched[0] && !q.history.assigns(at.Node, v) {
		unknown := slices.DeleteFunc(q.inputs(), isVariable) // the field has an unusual name, but the act has read it
		wanted = func(field string) bool { return len(unknown) > 0 && field == unknown[0] }
	}
	q.addAssignments(at.Node, at.LastEvent, count, func(r *record) string {
		if v == nextState && q.all.concernsOtherFollower(r.event) ||
			v == commitState && q.all.precedesStuckLeadership(at.Node, r.event) {
			return ""
		}
		return storing(wanted)(r)
	})
	if v == voteState && count == 2 && len(q.assignments) == 2 {
		// The term's first vote, or the campaign, is the earliest step in focus.
		began := q.passageWith(func(p *passage) bool { return p != at && p.of.activity != leading })
		cleared := &q.assignments[1]
		cleared.main = began != nil && (cleared.in.FirstEvent > began.LastEvent || cleared.in == at ||
			cleared.in == began && began.of.kind != kind{handling, wire.Vote})
	}
}

// storing returns a function that gives the first wanted field that a record assigns, or "".
func storing(wanted func(field string) bool) func(*record) string {
	return func(r *record) string {
		if i := slices.IndexFunc(r.stored, wanted); i >= 0 {
			return r.stored[i]
		}
		return ""
	}
}

// followOperands adds the last assignments of the fields in the condition that decided the main fact. It returns those
// that have been assigned too often to be in the history.
func (q *inquiry) followOperands() (unrecorded []string) {
	const maxOperands = 2
	main := q.mainFact()
	if main == nil {
		return nil
	}
	in, f, count := main.in, flowOf(main.in.Lines), len(q.assignments)
	condition := f.conditionOf(main)
	if !q.about.turnsOn(condition) {
		return nil
	}
	for _, field := range f.operands(condition) {
		switch {
		case len(q.assignments)-count+len(unrecorded) == maxOperands || !q.wantsOperand(field):
		case slices.Contains(q.history.nodes[in.Node].incomplete, field):
			unrecorded = append(unrecorded, field)
		default:
			q.addAssignments(in.Node, in.LastEvent, 1, func(r *record) string {
				if !slices.Contains(r.stored, field) ||
					r.event >= in.FirstEvent && f.order(new(r.line(q.finder))) > f.order(condition.line) {
					return ""
				}
				return field
			})
		}
	}
	return unrecorded
}

// wantsOperand leaves out the parts of Raft's state that most conditions read, unless the topic names them.
func (q *inquiry) wantsOperand(field string) bool {
	common := []variable{termState, roleState, voteState, logState, memberState, previousIndex}
	return !slices.ContainsFunc(common, func(v variable) bool { return v.has(field) }) ||
		len(q.about.watched) == 0 && mentions(field, q.about.names) > 0 && !previousIndex.has(field)
}

// findLostState adds the last assignments of forgotten state: after the restart, and before it was acknowledged.
func (q *inquiry) findLostState(action *passage) {
	lost := termState
	if q.Result.Fields.Index != 0 {
		lost = logState
	} else if strings.Contains(q.Result.Code, "vote") {
		lost = voteState
	}
	if shown := q.passageWith(func(p *passage) bool { return p.of.decisive }); shown != nil {
		q.addAssignments(shown.Node, shown.LastEvent, 1, storing(lost.has))
	}
	q.addAssignments(action.Node, action.FirstEvent-1, 1, storing(lost.has))
	if boot := q.passageWith(func(p *passage) bool { return p.of.activity == booting }); boot != nil {
		q.addAssignments(boot.Node, boot.FirstEvent-1, 1, storing(lost.has))
	}
}

// inputs returns the fields on which the act depends, the nearest first.
func (q *inquiry) inputs() (fields []string) {
	action := q.passages[0]
	f, node := flowOf(action.Lines), q.history.nodes[action.Node]
	for _, act := range q.acts {
		f.raiseLine(&act.line, 2*effectRelevance)
	}
	slices.SortStableFunc(f.statements, func(a, b *statement) int { return cmp.Compare(b.relevance, a.relevance) })
	for _, s := range f.statements {
		for _, name := range s.reads {
			field, ok := strings.CutPrefix(name, ".")
			if !ok || s.communicates || s.relevance <= effectRelevance || slices.Contains(fields, field) ||
				slices.Contains(node.incomplete, field) || termState.has(field) || memberState.has(field) ||
				previousIndex.has(field) ||
				(q.about.crash || q.about.contents) && !isIndexed(field) || q.all.stalled && logState.has(field) {
				continue
			}
			// A field that is only set at the start is a setting, unless it has the name of a variable.
			if slices.ContainsFunc(node.records, func(r record) bool {
				return slices.Contains(r.stored, field) && (isVariable(field) || !q.all.boots(action.Node, r.event))
			}) {
				fields = append(fields, field)
			}
		}
	}
	// Nearly every act reads the log, so its indexes say more.
	if i := slices.IndexFunc(fields, logState.has); i >= 0 {
		log := fields[i]
		fields = append(slices.DeleteFunc(fields, logState.has), log)
	}
	return fields
}

// isIndexed reports whether a field is the log or a position in it, which most panics are about.
func isIndexed(field string) bool {
	return slices.ContainsFunc([]variable{logState, nextState, matchState, commitState, appliedState, snapshotState},
		func(v variable) bool { return v.has(field) }) || mentions(field, []string{"index", "idx"}) > 0
}

// addAssignments adds the last records for which field returns a name.
func (q *inquiry) addAssignments(node raftdef.NodeID, until uint64, count int, field func(*record) string) {
	assigns := func(r *record) bool { return field(r) != "" }
	for _, h := range q.history.latest(node, until, count, assigns) {
		line := h.line(q.finder)
		same := func(f fact) bool { return slices.Equal(f.line.positions(), line.positions()) }
		constructs := !q.about.recovers && q.all.firstBoot(node, h.event)
		if constructs || len(q.assignments) == maxAssignments || slices.ContainsFunc(q.assignments, same) {
			continue
		}
		in := q.passageAt(node, h.event, "assigned "+field(&h))
		q.assignments = append(q.assignments, fact{in: in, line: line, role: Assigns})
	}
}
