package observe

import (
	"cmp"
	"time"

	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// SnapshotState describes the last snapshot that has reached a node, unless it has accepted an append beyond it since.
type SnapshotState struct {
	Index raftdef.Index
	// Copies counts its arrivals, Repeats those before which the node had installed it, and Cycles those before which it
	// had then rejected an append.
	Copies, Repeats, Cycles uint64
	// Term is that of its last entry, or 0.
	Term raftdef.Term
	// Accepted and Refused count the node's replies to whole snapshots. Rejections counts the appends that it has
	// rejected since the last arrival.
	Accepted, Refused, Rejections uint64
	arrived                       time.Duration
}

// noteSnapshotArrival counts the last part of a snapshot from the node's leader.
func (s *WireState) noteSnapshotArrival(m *wire.Message, now time.Duration) {
	if m.Partial || !m.Has.All(wire.HasIndex) || raftdef.Term(m.Term) != s.Term {
		return
	}
	if s.Snapshot.Index != raftdef.Index(m.Index) {
		s.Snapshot = SnapshotState{Index: raftdef.Index(m.Index), Term: raftdef.Term(m.LogTerm)}
	} else if s.Acked >= s.Snapshot.Index {
		s.Snapshot.Repeats++
		if s.RejectedAt > s.Snapshot.arrived {
			s.Snapshot.Cycles++
		}
	}
	s.Snapshot.Copies++
	s.Snapshot.arrived, s.Snapshot.Rejections = now, 0
}

// noteReply counts a message of the node that has received the snapshot.
func (s *SnapshotState) noteReply(m *wire.Message, accepted bool) {
	switch {
	case m.Kind == wire.AppendReply && !accepted:
		s.Rejections++
	case m.Kind != wire.SnapshotReply || m.Request != nil && m.Request.Partial:
	case accepted:
		s.Accepted++
	default:
		s.Refused++
	}
}

// noteAcceptedAppend ends the count once an append has continued the snapshot. An unpaired acknowledgement of the
// snapshot's own index may be the reply to the snapshot.
func (s *WireState) noteAcceptedAppend(reply *wire.Message) {
	end := raftdef.Index(cmp.Or(reply.Request, reply).End())
	if end > s.Snapshot.Index || end == s.Snapshot.Index && reply.Request != nil {
		s.Snapshot = SnapshotState{}
	}
}
