package where

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/raft/raftdef"
)

// This file chooses the state that a failure is about, and finds its last assignments in the history.

const maxAssignments = 4

// findAssignments adds those of the topic's variables, and then those of the fields that the act has read.
func (q *inquiry) findAssignments() {
	action := q.passages[0]
	if q.about.recovers {
		q.findLostState(action)
		return
	}
	for _, v := range slices.Compact(slices.Clone(q.about.watched)) {
		count := len(slices.DeleteFunc(slices.Clone(q.about.watched), func(other variable) bool { return other != v }))
		at := action
		if v == nextState || v == matchState { // only a leader has these
			at = cmp.Or(q.passageWith(func(p *passage) bool { return p.of.message.IsReply() }), at)
		}
		wanted := v.has
		if v == q.about.watched[0] && !q.history.assigns(at.Node, v) {
			unknown := slices.DeleteFunc(q.inputs(), isVariable) // the field has an unusual name, but the act has read it
			wanted = func(field string) bool { return len(unknown) > 0 && field == unknown[0] }
		}
		q.addAssignments(at.Node, at.LastEvent, count, wanted)
	}
	if q.about.inputs {
		const maxInputs = 3
		inputs := q.inputs()
		for _, field := range inputs[:min(len(inputs), maxInputs)] {
			q.addAssignments(action.Node, action.LastEvent, 1, func(other string) bool { return other == field })
		}
	}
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
		q.addAssignments(shown.Node, shown.LastEvent, 1, lost.has)
	}
	q.addAssignments(action.Node, action.FirstEvent-1, 1, lost.has)
	if boot := q.passageWith(func(p *passage) bool { return p.of.activity == booting }); boot != nil {
		q.addAssignments(boot.Node, boot.FirstEvent-1, 1, lost.has)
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
			if !ok || s.relevance <= effectRelevance || slices.Contains(fields, field) ||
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

func (q *inquiry) addAssignments(node raftdef.NodeID, until uint64, count int, wanted func(field string) bool) {
	assigns := func(r *record) bool { return slices.ContainsFunc(r.stored, wanted) }
	for _, h := range q.history.latest(node, until, count, assigns) {
		line := h.line(q.finder)
		same := func(f fact) bool { return slices.Equal(f.line.positions(), line.positions()) }
		if len(q.assignments) == maxAssignments || slices.ContainsFunc(q.assignments, same) {
			continue
		}
		stored := readAt(line.file, line.Number).stored
		in := q.passageAt(node, h.event, "assigned "+stored[slices.IndexFunc(stored, wanted)])
		q.assignments = append(q.assignments, fact{in: in, line: line, role: Assigns})
	}
}
