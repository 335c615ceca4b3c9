package mapping

import (
	"slices"

	"raftsim/internal/util/lists"
	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
)

// noteSideFeed remembers a node that is sent log entries outside AppendEntries. Many course projects let a follower
// that is behind fetch the log with an RPC of its own. messages are those that the record was mapped to.
func (m *Mapper) noteSideFeed(link Link, r *record.Record, messages []*wire.Message) {
	isAppend := slices.ContainsFunc(messages, func(m *wire.Message) bool { return m.Kind == wire.Append })
	if !isAppend && m.holdsEntries("", r.Body, 3) {
		m.markSideFed(link.To)
	}
}

func (m *Mapper) markSideFed(node raftdef.NodeID) {
	m.sideFed = lists.AppendNew(m.sideFed, node)
}

// holdsEntries reports whether the value of a field has a list of log entries, within some levels of objects. key is
// the field's folded name.
func (m *Mapper) holdsEntries(key string, v record.Value, depth int) bool {
	if v.Kind == record.List && len(v.Fields) > 0 {
		return m.isEntry(key, v.Fields[0].Value)
	}
	return v.Kind == record.Object && depth > 0 && slices.ContainsFunc(v.Fields, func(f record.Field) bool {
		return m.holdsEntries(m.fold(f.Name), f.Value, depth-1)
	})
}

// isEntry reports whether an element of a list is a log entry. It needs a term, but gossip lists peers with their terms
// too. So once entries have been decoded, it also needs another of their fields, or a list that is named like them.
func (m *Mapper) isEntry(list string, element record.Value) bool {
	has := func(names []string) bool {
		return slices.ContainsFunc(element.Fields, func(f record.Field) bool {
			return slices.Contains(names, m.fold(f.Name))
		})
	}
	if element.Kind != record.Object || !has(m.names[entryTerm]) {
		return false
	}
	return len(m.seen.entryKeys) == 0 || has(m.seen.entryKeys) || slices.Contains(m.names[entries], list)
}
