package observe

import (
	"hash/crc32"
	"slices"
	"time"

	"raftsim/internal/engine/retry"
	"raftsim/raft/raftdef"
)

// repair follows the work on a follower's log that its state does not show: the leader's search for the last
// matching entry, its walk over entries that the follower has, and the chunks of a snapshot. All can take a round trip
// per step (Raft paper §5.3 and §7). Unlike [retry.Series], it counts no position twice, however slow the link is.
type repair struct {
	term raftdef.Term
	// acked is the highest acknowledged index. lowest is the lowest previous index since the follower began to reject
	// appends beyond it, if searching is set.
	acked, lowest       raftdef.Index
	rejected, searching bool
	chunks              retry.Chunks
	// advancedAt is the time of the latest step.
	advancedAt time.Duration
}

// noteRepair handles a leader's message to the node, or its reply. It reports whether that is a step forward.
func (n *Node) noteRepair(m *raftdef.Message, now time.Duration) (advanced bool) {
	r := &n.repair
	if m.Term > r.term {
		*r = repair{term: m.Term}
	}
	switch {
	case m.Term < r.term:
	case m.Kind == raftdef.MsgInstallSnapshot:
		advanced = r.chunks.Add(m.Install.Index, checksum(&m.Install))
	case m.Kind == raftdef.MsgAppendEntries:
		if prev := m.Append.PrevIndex; r.rejected && prev > r.acked && (!r.searching || prev < r.lowest) {
			advanced, r.lowest, r.searching = r.searching, prev, true
		}
	case m.Kind != raftdef.MsgAppendReply:
	case !m.AppendReply.Success:
		r.rejected = true
	case m.AppendReply.Match > r.acked:
		r.acked, r.rejected, r.searching = m.AppendReply.Match, false, false
		advanced = r.acked < n.Seen.LastIndex
	}
	if advanced {
		r.advancedAt = now
	}
	return advanced
}

// Repairing reports whether one leader has led since a time, and has advanced the repair of one of the nodes.
func Repairing(w *Watch, nodes []raftdef.NodeID, since time.Duration) bool {
	advanced := func(id raftdef.NodeID) bool { return w.nodes[id].repair.advancedAt > max(since, 0) }
	return slices.ContainsFunc(nodes, advanced) && w.Led() && w.LedSince(w.Leader(), since)
}

func checksum(m *raftdef.InstallSnapshot) uint64 {
	return m.Offset<<32 | uint64(crc32.ChecksumIEEE(m.Data))
}
