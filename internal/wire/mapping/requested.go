package mapping

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/util/printable"
	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
)

// This file finds the lines of wire.fields that match nothing. A misspelled name would otherwise turn checks off.

// kindsWith returns the kinds of message that may have a role.
func kindsWith(r role) []wire.Kind {
	switch r {
	case group:
		return []wire.Kind{wire.Vote, wire.Append, wire.Heartbeat}
	case candidateID, lastLogIndex, lastLogTerm:
		return []wire.Kind{wire.Vote, wire.PreVote}
	case leaderID:
		return []wire.Kind{wire.Append, wire.Heartbeat}
	case success:
		return []wire.Kind{wire.AppendReply, wire.VoteReply}
	}
	var kinds []wire.Kind
	for kind, roles := range expected {
		if slices.Contains(roles, r) {
			kinds = append(kinds, wire.Kind(kind))
		}
	}
	return kinds
}

// ownName returns the name that wire.fields gives to a role, or "".
func (o *Options) ownName(r role) string {
	if name := o.Fields[roleNames[r].key]; name != none {
		return name
	}
	return ""
}

// hasOwn reports whether the fields include the one that wire.fields names for a role, with a value of the role's type.
func (m *Mapper) hasOwn(all fields, r role) bool {
	suits := isInteger
	switch r {
	case voteGranted, success:
		suits = isTruth
	case entries:
		suits = func(v record.Value) bool { return isList(v) || v.Kind == record.Object }
	case candidateID, leaderID, group: // an ID may be empty or unset
		suits = func(v record.Value) bool { return v.Kind != record.List && v.Kind != record.Bool }
	}
	return m.options.ownName(r) != "" && all.find(m.names[r][:1], suits) != nil
}

// noteOwn records the lines of wire.fields that a message has matched.
func (m *Mapper) noteOwn(label string, x *extraction) {
	if len(m.options.Fields) == 0 {
		return
	}
	for r := range roles {
		if !m.seen.ownFields[r] && r != entryTerm && r != entryIndex && m.hasOwn(x.fields, r) {
			m.seen.ownFields[r] = slices.Contains(kindsWith(r), x.kind)
		}
	}
	for kind, key := range kindKeys {
		m.seen.ownLabels[kind] = m.seen.ownLabels[kind] || key != "" && matchesLabel(m.options.Fields[key], label)
	}
	// The start-up check sees no snapshot, whose position is never 0.
	for _, r := range []role{lastIncludedIndex, lastIncludedTerm} {
		if x.kind == wire.Snapshot && m.options.ownName(r) != "" && !m.seen.ownFields[r] {
			m.failure = unmatched(roleNames[r].key, m.options.ownName(r), x.kind, x.fields.paths(nil))
		}
	}
}

func unmatched(key, name string, kind wire.Kind, existing []string) error {
	return fmt.Errorf("wire.fields takes %s for %s, but no %v has such a field of that type; the fields are %s",
		name, key, kind, printable.Line(strings.Join(existing, ", ")))
}

// UnmatchedFields returns an error for the lines of wire.fields that the messages so far refute, and a note for each
// line that they have neither matched nor refuted.
func (m *Mapper) UnmatchedFields() (notes []string, err error) {
	var problems []error
	for _, key := range FieldNames() {
		name := m.options.Fields[key]
		r := role(slices.IndexFunc(roleNames[:], func(n roleName) bool { return n.key == key })) // unless it is a kind's
		kind := slices.Index(kindKeys[:], key)
		var problem error
		switch {
		case name == "" || name == none, r == group && m.seen.known() && m.seen.grouped:
			continue
		case m.seen.known():
			notes = append(notes, fmt.Sprintf("%s in wire.fields has no effect, because the fields of %s are known",
				key, m.seen.protocol))
			continue
		case kind >= 0 && m.seen.ownLabels[kind], kind < 0 && m.seen.ownFields[r]:
			continue
		case kind >= 0:
			problem = m.refuteLabel(wire.Kind(kind), name)
		default:
			problem = m.refuteField(r, name)
		}
		if problem == nil {
			notes = append(notes, fmt.Sprintf("%s in wire.fields is untested: no message without faults had %s", key, name))
		}
		problems = append(problems, problem)
	}
	return notes, errors.Join(problems...)
}

// refuteField returns an error if the messages should have had a field. Encoders may omit a zero, so that needs a value
// that was not zero, or another field that could be meant.
func (m *Mapper) refuteField(r role, name string) error {
	kinds := kindsWith(r)
	i := slices.IndexFunc(kinds, func(kind wire.Kind) bool { return m.seen.kinds[kind].seen })
	if i < 0 {
		return nil
	}
	k := &m.seen.kinds[kinds[i]]
	existing, hasValue := k.paths, true
	switch r {
	case entryTerm, entryIndex:
		existing, hasValue = m.seen.entryPaths, m.seen.hasEntries
	case prevLogIndex, prevLogTerm, entries, leaderCommit, matchIndex:
		hasValue = m.seen.hasEntries
	case lastLogIndex, lastLogTerm:
		hasValue = m.seen.votesAfterEntries
	case candidateID, leaderID:
		hasValue = k.severalSenders
	case group:
		hasValue = m.seen.grouped || !m.seen.omitsZeros()
	case success, voteGranted:
		hasValue = !isZeroText(m.options.Values[roleNames[r].key])
	}
	if !hasValue && k.fields[r] == "" && len(k.candidates[r]) == 0 {
		return nil
	}
	return unmatched(roleNames[r].key, name, kinds[i], existing)
}

// refuteLabel returns an error if a method or type should have been seen.
func (m *Mapper) refuteLabel(kind wire.Kind, name string) error {
	labels := slices.Clone(m.seen.unknownLabels)
	if optional(kind) || !m.seen.kinds[kind].seen && len(labels) == 0 {
		return nil
	}
	for i := range m.seen.kinds {
		labels = appendNew(labels, m.seen.kinds[i].label)
	}
	existing := "the messages have no names"
	if len(labels) > 0 {
		existing = "the names are " + printable.Line(strings.Join(labels, ", "))
	}
	return fmt.Errorf("wire.fields takes %s for %s, but no message is called that; %s", name, kindKeys[kind], existing)
}

// omitsZeros reports whether the protocol lacks a schema that restores omitted fields.
func (o *observed) omitsZeros() bool {
	return o.protocol == record.HTTP || o.protocol == record.JSON || o.protocol == record.Datagram
}

// maxListed bounds the names that are remembered for messages to the user.
const maxListed = 32

// appendNew adds a name to a list unless it is empty or present. It does not modify the list's memory.
func appendNew(names []string, name string) []string {
	if name == "" || len(names) >= maxListed || slices.Contains(names, name) {
		return names
	}
	return append(slices.Clip(names), strings.Clone(name))
}

// paths adds the names of the fields to a list, each with the object that holds it.
func (all fields) paths(to []string) []string {
	for _, f := range all {
		switch {
		case strings.HasPrefix(f.key, "."), f.value.Kind == record.Object && len(f.value.Fields) > 0 && !f.lifted:
		case f.parent == "":
			to = appendNew(to, f.name)
		default:
			to = appendNew(to, f.parent+"."+f.name)
		}
	}
	return to
}
