package mapping

import (
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
)

// kindOfName is [kindOfName] with the names from wire.fields.
func (m *Mapper) kindOfName(name string) wire.Kind {
	kind, ok := m.kinds[name]
	if ok {
		return kind
	}
	kind = kindOfName(name)
	if kind != 0 && requestOf(kind) == wire.Heartbeat && m.options.Fields[kindKeys[wire.Heartbeat]] == none {
		kind = 0 // wire.fields has dismissed this method
	}
	for k, key := range kindKeys {
		if matchesLabel(m.options.Fields[key], name) {
			kind = wire.Kind(k)
		}
	}
	if len(m.kinds) < maxCached && len(name) < maxCached {
		m.kinds[strings.Clone(name)] = kind
	}
	return kind
}

// matchesLabel reports whether a name from wire.fields is a method or type, or its last part.
func matchesLabel(own, label string) bool {
	own = fold(own)
	return own != "" && (own == fold(label) || own == fold(label[strings.LastIndexAny(label, "/.")+1:]))
}

// label returns the name that a record gives itself, and the kind that the name stands for, or 0. The name is a type
// field, the method, or the key of the only object in an envelope.
func (m *Mapper) label(r *record.Record, all fields) (string, wire.Kind) {
	name := r.Method
	for _, f := range all {
		if f.depth <= 1 && isScalar(f.value) && slices.Contains(typeNames, f.key) {
			text := scalarText(f.value)
			if kind := m.kindOfName(text); kind != 0 {
				return text, kind
			}
			if name == "" {
				name = text
			}
		}
	}
	if kind := m.kindOfName(r.Method); kind != 0 {
		return r.Method, kind
	}
	var wrappers []string
	for _, f := range all {
		isBody := f.value.Kind == record.Object && !f.lifted && !slices.Contains(m.names[entries], f.key)
		if isBody && m.kindOfName(f.name) != 0 {
			wrappers = append(wrappers, f.name)
		}
	}
	if len(wrappers) == 1 {
		return wrappers[0], m.kindOfName(wrappers[0])
	}
	return name, 0
}

func scalarText(v record.Value) string {
	switch v.Kind {
	case record.Int:
		return strconv.FormatInt(v.Int, 10)
	case record.Bool:
		return strconv.FormatBool(v.Int == 1)
	}
	return v.Text
}

// within drops the fields of an envelope's other bodies, for envelopes that have a field for each kind of message.
func (m *Mapper) within(all fields, kind wire.Kind) fields {
	return slices.DeleteFunc(all, func(f field) bool {
		other := m.kindOfName(f.parent)
		return kind != 0 && other != 0 && other != kind && requestOf(other) != wire.Snapshot &&
			(requestOf(other) != requestOf(kind) || other.IsReply() != kind.IsReply())
	})
}

func requestOf(kind wire.Kind) wire.Kind {
	if kind.IsReply() {
		return kind - 1
	}
	return kind
}

// shape says which kinds of message the fields could belong to.
type shape struct{ vote, append, snapshot, granted, outcome bool }

func (s shape) request() bool { return s.vote || s.append || s.snapshot }

func (m *Mapper) shapeOf(all fields) shape {
	has := func(r role, suits func(record.Value) bool) bool { return all.find(m.names[r], suits) != nil }
	leader := has(leaderID, isScalar)
	hasEntry := has(entries, func(v record.Value) bool { return v.Kind == record.List && len(v.Fields) > 0 })
	s := shape{
		vote: has(candidateID, isScalar) && has(lastLogIndex, isInteger) && has(lastLogTerm, isInteger),
		append: has(entries, isList) && (leader && has(leaderCommit, isInteger) || has(prevLogIndex, isInteger)) ||
			hasEntry && leader && m.seen.kinds[wire.Append].fields[prevLogIndex] != "" || // the zeros are omitted
			has(prevLogIndex, isInteger) && has(prevLogTerm, isInteger) && has(leaderCommit, isInteger),
		snapshot: leader && has(lastIncludedIndex, isInteger) && has(lastIncludedTerm, isInteger),
		granted:  has(voteGranted, isBool),
	}
	s.outcome = s.granted || has(success, isBool) || all.find(rejectedNames, isBool) != nil
	return s
}

// classify returns the kind of a record, or 0. named is the kind that its label stands for, and request the request
// that it would answer, or nil.
func (m *Mapper) classify(
	r *record.Record, all fields, label string, named wire.Kind, request *wire.Message,
) wire.Kind {
	s := m.shapeOf(all)
	// A reply has the method of its request, and some have its type field too.
	sameLabel := r.Reply && label == r.Method
	answers := named.IsReply() || s.outcome && !s.request() || r.Reply && !s.request() && (named == 0 || sameLabel) ||
		sameLabel && s.outcome && named != 0
	switch {
	case answers && request != nil && (named == 0 || sameLabel || related(named, request.Kind)):
		if request.Kind == wire.TimeoutNow { // Raft defines no reply to it
			return 0
		}
		return request.Kind + 1
	case answers && named != 0 && named != wire.TimeoutNow:
		return requestOf(named) + 1
	case answers && s.granted && !forwards(label) && all.find(m.names[success], isBool) == nil:
		return wire.VoteReply
	case answers:
		return 0
	case named == wire.Heartbeat && s.append:
		return wire.Append
	case named == wire.Heartbeat:
		// Followers may send heartbeats too. One that names no leader is left to [Mapper.isLeadersHeartbeat].
		if all.find(m.names[leaderID], isScalar) == nil {
			return 0
		}
		return named
	case named != 0:
		return named
	case forwards(label) || s.outcome:
		return 0
	case s == shape{vote: true}:
		return wire.Vote
	case s == shape{append: true}:
		return wire.Append
	case s == shape{snapshot: true}:
		return wire.Snapshot
	}
	return m.bySubset(r, all, label)
}

// related reports whether a message with the named kind can answer the request. Pre-votes often share the reply type
// of votes, and heartbeats that of appends.
func related(named, request wire.Kind) bool {
	family := func(k wire.Kind) wire.Kind {
		switch k = requestOf(k); k {
		case wire.PreVote:
			return wire.Vote
		case wire.Heartbeat:
			return wire.Append
		default:
			return k
		}
	}
	return family(named) == family(request)
}
