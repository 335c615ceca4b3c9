package mapping

import (
	"path"
	"slices"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
)

// This file rules out the records that only look like Raft's messages, above all the clients' requests that a node
// forwards or redirects. A client's /append has the name of an append, and a forwarding node may add its term.

// isClients reports whether a record is a client's request or its response. named is the kind that its label names.
func (x *extraction) isClients(link Link, r *record.Record, named wire.Kind) bool {
	if x.mapper.isForwarded(r) {
		return !x.hasLogPosition()
	}
	// A leader forwards no request, but may send its heartbeats and its entries by two methods with such names.
	if !r.Reply && x.leads(link.From) {
		return false
	}
	return named == wire.Append && x.mapper.isNamesake(x.label) && !x.hasLog()
}

// leads reports whether a node has sent an append in the record's term.
func (x *extraction) leads(node raftdef.NodeID) bool {
	sent, _ := x.number(term)
	return x.mapper.leaders.get(nodeTerm{node, sent})
}

// isForwarded reports whether a record goes to or comes from a URL of the clients, which has carried no Raft message.
// Until a message has been decoded, there is no leader to forward to, and one URL may serve clients and nodes.
func (m *Mapper) isForwarded(r *record.Record) bool {
	matches := func(pattern string) bool {
		matched, err := path.Match(pattern, r.Method)
		return err == nil && matched
	}
	return m.seen.protocol != "" && !m.seen.carries(r.Method) && slices.ContainsFunc(m.options.ClientPaths, matches)
}

// isNamesake reports whether a method or type is named like a kind of message that only others have carried.
func (m *Mapper) isNamesake(label string) bool {
	kind := m.kindOfName(label)
	if kind == 0 || matchesLabel(m.options.Fields[kindKeys[kind]], label) {
		return false
	}
	return !m.seen.lacks(kind) && !m.seen.carries(label)
}

// mayBeRafts reports whether a record whose body does not decode may be a Raft message, by its method. A leader may
// have a second method for its entries, but it forwards no request.
func (m *Mapper) mayBeRafts(link Link, r *record.Record) bool {
	kind := m.kindOfName(r.Method)
	switch {
	case r.Protocol == record.Raftd || m.seen.hasMethod(r.Method):
		return true
	case kind == 0 || m.isForwarded(r):
		return false
	case kind == wire.Append && m.isNamesake(r.Method):
		return !r.Reply && link.From == m.seen.kinds[wire.Append].sender
	}
	return true
}

// hasLogPosition reports whether the record has what no client can know: a previous index, or entries with terms.
func (x *extraction) hasLogPosition() bool {
	m := x.mapper
	holdsEntries := func(f field) bool { return m.holdsEntries(f.key, f.value, 0) }
	return x.fields.find(m.names[prevLogIndex], isInteger) != nil || slices.ContainsFunc(x.fields, holdsEntries)
}

// hasLog reports whether the record has entries or a previous index.
func (x *extraction) hasLog() bool {
	names := x.mapper.names
	isNested := func(v record.Value) bool { return !isScalar(v) }
	hasTerm := x.fields.find(names[term], isInteger) != nil
	return x.hasLogPosition() || (hasTerm && x.fields.find(names[entries], isNested) != nil)
}
