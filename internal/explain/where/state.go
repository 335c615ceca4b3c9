package where

import (
	"go/token"
	"slices"
	"strings"

	"raftsim/raft/raftdef"
)

// An in-process node reports its state after each event. This file uses that to find the fields that hold the state,
// whatever their names: such a field is assigned when the state changes, and seldom otherwise.

// reported returns the part of a status that belongs to a variable, or 0.
func (v variable) reported(s *raftdef.Status) uint64 {
	switch v {
	case voteState:
		return uint64(s.Vote)
	case termState:
		return uint64(s.Term)
	case roleState:
		return uint64(s.Role)
	case logState:
		return uint64(s.LastIndex) ^ uint64(s.LastTerm)<<32
	case commitState:
		return uint64(s.Commit)
	case appliedState:
		return uint64(s.Applied)
	case snapshotState:
		return uint64(s.Base)
	case memberState:
		return uint64(s.ConfigurationIndex)
	}
	return 0
}

var variableStems = map[string]variable{
	"vot": voteState, "commit": commitState, "appl": appliedState, "snapsh": snapshotState, "entr": logState,
	"member": memberState, "config": memberState, "lead": roleState, "campai": roleState,
}

// variablesIn returns the variables that a sentence speaks of, in its order.
func variablesIn(sentence string) (found []variable) {
	for word := range strings.FieldsSeq(sentence) {
		for _, stem := range stems(word) {
			if v, ok := variableStems[stem]; ok && !slices.Contains(found, v) {
				found = append(found, v)
			}
		}
	}
	return found
}

// changes returns the spans in which a running node has reported a new value of a variable.
func (d *dependences) changes(v variable) (found []*span) {
	for i := range d.recorded.Nodes {
		t := &d.recorded.Nodes[i]
		for k, now := range t.States {
			if was := t.Before(k); was.Up && now.Up && v.reported(&was.Status) != v.reported(&now.Status) {
				id := d.recorded.Events[now.Event].ID
				found = append(found, d.spansOf(t.ID, id, id)...)
			}
		}
	}
	return found
}

// assignersOf returns the sites that assign a variable of Raft. Among fields that fit equally, it prefers one that has
// a usual name, or that is copied to a report or a message under such a name.
func (d *dependences) assignersOf(v variable) (sites []int32) {
	const nameBonus, copyBonus, minFit = 50, 15, 50
	writers, copied := make([][]int32, len(d.Variables)), make([]bool, len(d.Variables))
	for field, name := range d.Variables {
		if !isField(name) {
			continue
		}
		for _, site := range d.writers[field] {
			if !d.onlyCopies(site, name, v) {
				writers[field] = append(writers[field], site)
			} else if v.has(name[1:]) {
				for _, read := range d.Sites[site].Reads {
					copied[read] = true
				}
			}
		}
	}
	changes, best := d.changes(v), minFit
	for field, own := range writers {
		fit := d.fit(own, changes)
		if len(own) > 0 && v.has(d.Variables[field][1:]) {
			fit += nameBonus
		} else if copied[field] {
			fit += copyBonus
		}
		if fit > best {
			best, sites = fit, nil
		}
		if fit == best {
			sites = append(sites, own...)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(sites)))
}

// onlyCopies reports whether a site fills in an exported field of a message or a status, instead of a node's state.
func (d *dependences) onlyCopies(site int32, field string, v variable) bool {
	isOriginal := func(read int32) bool {
		name := d.Variables[read]
		return isField(name) && !token.IsExported(name[1:]) && v.has(name[1:])
	}
	return token.IsExported(field[1:]) &&
		(len(d.syntaxOf(site).stored) == 0 || slices.ContainsFunc(d.Sites[site].Reads, isOriginal))
}

// fit rates, in percent, how well the visits to some sites coincide with some spans. A field may be assigned its old
// value, so an extra visit counts less than a missing one.
func (d *dependences) fit(sites []int32, changes []*span) int {
	const maxChanges = 200
	sample := changes[max(0, len(changes)-maxChanges):]
	covered, visits := 0, 0
	for _, s := range sample {
		if slices.ContainsFunc(sites, func(site int32) bool { return d.lastVisit(s.node, site, s.end) >= s.first }) {
			covered++
		}
	}
	if covered == 0 {
		return 0
	}
	for _, bySite := range d.bySite {
		for _, site := range sites {
			if bySite != nil {
				visits += len(bySite[site])
			}
		}
	}
	return covered * (60 + 40*len(changes)/max(visits, len(changes))) / len(sample)
}
