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
	if !isAppend && m.holdsEntries(r.Body, 3) {
		m.markSideFed(link.To)
	}
}

func (m *Mapper) markSideFed(node raftdef.NodeID) {
	m.sideFed = lists.AppendNew(m.sideFed, node)
}

// holdsEntries reports whether a value has a list of objects with terms, within some levels of objects.
func (m *Mapper) holdsEntries(v record.Value, depth int) bool {
	if v.Kind == record.List && len(v.Fields) > 0 {
		first := v.Fields[0].Value
		return first.Kind == record.Object && slices.ContainsFunc(first.Fields, func(f record.Field) bool {
			return slices.Contains(m.names[entryTerm], m.fold(f.Name))
		})
	}
	return v.Kind == record.Object && depth > 0 &&
		slices.ContainsFunc(v.Fields, func(f record.Field) bool { return m.holdsEntries(f.Value, depth-1) })
}
