package subject

import (
	"slices"

	"raftsim/raft/raftdef"
)

// A core adds a member before the state machine has applied that entry. A snapshot from this period lacks the new
// member, and would make it forget itself. Real hosts, such as TiKV's, discard that snapshot, and so does this one.

// maxUnsent bounds the snapshots that a core has asked for and may never send.
const maxUnsent = 256

// snapshotToSend returns a snapshot for the core.
func (n *node) snapshotToSend() *Snapshot {
	s, m := n.snapshot(), &n.membership
	m.unsent = append(m.unsent[max(len(m.unsent)-maxUnsent, 0):], s.Index)
	return s
}

// discardSnapshot reports whether a snapshot must not leave, because it was taken before its receiver joined. Each call
// of [Host.Snapshot] loses one message at most, so a core that keeps sending the same snapshot is not held up.
func (n *node) discardSnapshot(index raftdef.Index, to uint64) bool {
	m := &n.membership
	k := slices.Index(m.unsent, index)
	if k < 0 {
		return false
	}
	m.unsent = slices.Delete(m.unsent, k, k+1)
	outdated := index < m.joined[to]
	if outdated && n.env.Logging() {
		n.env.Log(n.id.String() + " discards a snapshot that does not list " + idName(to) + " yet")
	}
	return outdated
}

// noteJoiners records the members that a configuration adds.
func (n *node) noteJoiners(next *Members, at raftdef.Index) {
	if n.membership.joined == nil {
		n.membership.joined = map[uint64]raftdef.Index{}
	}
	for _, id := range slices.Concat(next.Voters, next.Learners) {
		if n.members.standing(id) == Stranger {
			n.membership.joined[id] = at
		}
	}
}
