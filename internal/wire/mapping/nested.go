package mapping

import (
	"slices"
	"strings"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
)

// This file lifts values out of the objects in which some implementations nest them, so that they are found by name
// like the fields of a flat message.

// wrapperNames are objects that hold a message's body, whatever its fields are.
var wrapperNames = strings.Fields("result data body payload params args request response reply message msg")

// child returns an object's field by its folded name, or a Null value.
func (m *Mapper) child(object record.Value, key string) record.Value {
	for _, f := range object.Fields {
		if m.fold(f.Name) == key {
			return f.Value
		}
	}
	return record.Value{}
}

// position reads a field of the form {term, index} or {leader_id: {term}, index}. It returns the two numbers, named
// after the field: prev_log_id gives prev_log_index and prev_log_term.
func (m *Mapper) position(f field) (index, term field, ok bool) {
	if f.value.Kind != record.Object || len(f.value.Fields) != 2 || slices.Contains(wrapperNames, f.key) {
		return index, term, false
	}
	index = field{name: f.name + ".index", parent: f.parent, depth: f.depth + 1, lifted: true}
	term = index
	index.value = m.child(f.value, "index")
	term.name, term.value = f.name+".term", m.child(f.value, "term")
	leader := m.child(f.value, "leaderid")
	if leader.Kind == record.Object {
		term.name, term.value = f.name+".leader_id.term", m.child(leader, "term")
	}
	if !isInteger(index.value) || !isInteger(term.value) {
		return index, term, false
	}
	m.seen.rankedLeaders = m.seen.rankedLeaders || isScalar(m.child(leader, "nodeid"))
	stem := strings.TrimSuffix(f.key, "id")
	index.key, term.key = stem+"index", stem+"term"
	return index, term, true
}

// ballot reads the sender's term from a field of the form vote: {leader_id: {term}}.
func (m *Mapper) ballot(f field) (term field, ok bool) {
	if f.key != "vote" {
		return term, false
	}
	value := m.child(m.child(f.value, "leaderid"), "term")
	term = field{name: f.name + ".leader_id.term", key: "term", parent: f.parent, depth: f.depth + 1, value: value}
	return term, isInteger(value)
}

// unsetPosition reports whether the message has a position for the role, such as prev_log_id, whose value is null.
func (x *extraction) unsetPosition(r role) bool {
	return slices.ContainsFunc(x.fields, func(f field) bool {
		return f.value.Kind == record.Null && slices.Contains(x.mapper.names[r], strings.TrimSuffix(f.key, "id")+"index")
	})
}

// selection is a value of wire.fields that is more than a name: a path, or a field with the value that means yes.
type selection struct {
	role role
	name string
	path []string
	is   string
	// values lists the first values that the field has had.
	values []string
}

// selectedKey is the key of the field that a selection yields. No folded name has a dot.
func selectedKey(r role) string { return "." + roleNames[r].key }

// selections returns the selections in the options, and puts their keys before the other names of their roles.
func selections(options Options, names *[roles][]string) []selection {
	var all []selection
	for r := range roles {
		s := selection{role: r, name: options.Fields[roleNames[r].key], is: options.Values[roleNames[r].key]}
		if s.is == "" && !strings.Contains(s.name, ".") {
			continue
		}
		for step := range strings.SplitSeq(s.name, ".") {
			s.path = append(s.path, fold(step))
		}
		all, names[r] = append(all, s), slices.Insert(names[r], 0, selectedKey(r))
	}
	return all
}

// withSelected adds the field that each selection yields. A path may start inside an envelope.
func (m *Mapper) withSelected(all fields) fields {
	for i := range m.selections {
		s := &m.selections[i]
		for _, f := range all {
			if f.key != s.path[0] {
				continue
			}
			v := f.value
			for _, step := range s.path[1:] {
				v = open(m.child(v, step))
			}
			if v.Kind == record.Null {
				continue
			}
			if s.is != "" {
				if m.sample != nil {
					s.values = appendNew(s.values, scalarText(v))
				}
				v = record.Boolean(strings.EqualFold(scalarText(v), s.is))
			}
			all = append(all, field{name: s.name, key: selectedKey(s.role), parent: f.parent, depth: f.depth, value: v})
			break
		}
	}
	return all
}

// withEntryPosition adds the term and the index of an entry that has them in a log_id.
func (m *Mapper) withEntryPosition(entry fields) fields {
	for _, f := range entry {
		if f.key != "logid" && f.key != "id" && f.key != "position" {
			continue
		}
		if index, term, ok := m.position(f); ok {
			index.key, term.key = "logindex", "logterm"
			return append(entry, index, term)
		}
	}
	return entry
}

// emptyPositions fills in the positions of an append that are null because the log, or its committed part, is empty.
func (x *extraction) emptyPositions(m *wire.Message) {
	unset := x.unsetPosition(prevLogIndex)
	if unset && len(m.Entries) > 0 && m.Entries[0].Has.All(wire.HasIndex) {
		m.Index, m.Has = m.Entries[0].Index-1, m.Has|wire.HasIndex|wire.HasLogTerm
	}
	if (unset || strings.Contains(x.used[prevLogIndex], ".")) && x.unsetPosition(leaderCommit) {
		m.Commit, m.Has = -1, m.Has|wire.HasCommit
	}
}

// byLayout returns the field for a role whose name alone would be ambiguous, or nil.
func (x *extraction) byLayout(r role) *field {
	var names []string
	switch r {
	case term:
		return x.candidateTerm()
	case prevLogIndex, lastLogIndex, matchIndex:
		names = []string{"index", "logindex"}
	case prevLogTerm:
		names = []string{"logterm"}
	case lastIncludedIndex:
		return x.fields.findLifted("lastlogindex", "termindexindex")
	case lastIncludedTerm:
		return x.fields.findLifted("lastlogterm", "termindexterm")
	}
	// A type that serves all kinds of message has one position, whose meaning follows from the type field.
	if names == nil || x.fields.find(typeNames, isScalar) == nil || x.fields.find([]string{"logterm"}, isInteger) == nil {
		return nil
	}
	return x.fields.find(names, isInteger)
}

func (all fields) findLifted(names ...string) *field {
	if f := all.find(names, isInteger); f != nil && f.lifted {
		return f
	}
	return nil
}
