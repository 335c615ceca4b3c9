package observe

import (
	"slices"
	"time"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// compacts checks at the end of a run that a log has at most snapshot_keep of the entries that its snapshot covers.
func (p *promises) compacts(n *Node) {
	r, ok := p.w.world.Process(n.ID).(snapshotted)
	if !ok {
		return
	}
	latest, keep := r.LatestSnapshot(), n.mostKept
	needed := func(follower *Node) bool { return p.mayRetain(n, follower) }
	if latest <= n.Seen.Applied && n.Seen.Base+keep < latest && !slices.ContainsFunc(p.w.all, needed) {
		p.w.Fail(logNotCompacted, failure.Fields{Node: n.ID, Index: latest, OtherIndex: n.Seen.Base, Limit: uint64(keep)})
	}
}

// silentTimeouts is the silence that ends a catch-up, in election timeouts: twice the built-in Raft's own limit. Like
// that limit, it doubles with each further snapshot, up to maxDoublings times.
const silentTimeouts, maxDoublings = 20, 6

// catchUp is a follower's recovery from a snapshot, during which its leader may retain entries. Only the follower's
// replies prove it, because a leader may also send a snapshot to a dead node.
type catchUp struct {
	// term is 0 before the first chunk, and once the follower has acknowledged the leader's whole log.
	term raftdef.Term
	// first and latest are the indexes of the snapshots, and further counts those after the first.
	first, latest raftdef.Index
	further       int
	begun         time.Duration
}

// noteChunk records a chunk that a leader sends to a follower.
func (n *Node) noteChunk(to raftdef.NodeID, m *raftdef.Message, now time.Duration) {
	for len(n.catchUps) <= int(to) {
		n.catchUps = append(n.catchUps, catchUp{})
	}
	switch c, index := &n.catchUps[to], m.Install.Index; {
	case m.Term != c.term:
		*c = catchUp{term: m.Term, first: index, latest: index, begun: now}
	case index != c.latest:
		c.latest, c.further = index, min(c.further+1, maxDoublings)
	}
}

// heardBy records a message of the node that a leader has received. A node that receives nothing still campaigns, so
// only replies count.
func (n *Node) heardBy(leader *Node, m *raftdef.Message, now time.Duration) {
	if m.Term != leader.Seen.Term || m.Kind != raftdef.MsgAppendReply && m.Kind != raftdef.MsgInstallReply {
		return
	}
	n.heardAt = now
	caughtUp := m.Kind == raftdef.MsgAppendReply && m.AppendReply.Match >= leader.Seen.LastIndex
	if caughtUp && int(n.ID) < len(leader.catchUps) {
		leader.catchUps[n.ID] = catchUp{}
	}
}

// mayRetain reports whether a node leads a follower that is catching up. The follower may need any entry after its
// first snapshot, because an acknowledgement within snapshot_keep also ends a transfer.
func (p *promises) mayRetain(n, follower *Node) bool {
	if int(follower.ID) >= len(n.catchUps) {
		return false
	}
	s, c := &n.Seen, &n.catchUps[follower.ID]
	if s.Role != raftdef.Leader || s.Term != c.term || follower.heardAt < c.begun || c.first > s.Base+n.mostKept {
		return false
	}
	if n.timers == nil { // the subject waives these promises
		return true
	}
	silence, certain := n.timers.Elapsed(follower.heardAt)
	return p.w.world.Paused(n.ID) || !certain || silence>>c.further < silentTimeouts*n.timeouts.ElectionMax
}
