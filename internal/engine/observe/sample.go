package observe

import (
	"math"
	"time"

	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// sampler calls a function periodically. It waits for the nodes' own events, so the run stays the same.
type sampler struct {
	due, every time.Duration
	take       func()
}

func (s *sampler) fire(now time.Duration) {
	s.due = math.MaxInt64
	if s.take != nil {
		s.due = now + s.every
		s.take()
	}
}

// SampleEvery has take called after an event of a node, once per period and at each boot. nil ends that.
func SampleEvery(w *Watch, period time.Duration, take func()) {
	w.sampler = sampler{every: period, take: take}
}

// Follow has a function called after each event of one node. nil ends that.
func Follow(n *Node, afterEvent func(*Node)) { n.afterEvent = afterEvent }

// LeaderLog returns a leader's commit index, and reports whether entries of its own term are known to be uncommitted.
// Some heartbeats have no commit index, so messages show that only if one has had it after since.
func LeaderLog(w *Watch, id raftdef.NodeID, since time.Duration) (commit raftdef.Index, pending bool) {
	if s := &w.nodes[id].Seen; w.hidden.shown == subject.ShowsAll {
		return s.Commit, s.LastTerm == s.Term && s.LastIndex > s.Commit
	}
	s, ok := w.Wire(id)
	if !ok || !s.IndexesKnown || !s.CommitKnown {
		return 0, false
	}
	return min(s.Commit, s.Last), s.LastTerm == s.Term && s.Last > s.Commit && s.AnnouncedAt >= since
}

// Reached returns the last entry that a node has applied or, if only messages show its log, acknowledged.
func Reached(w *Watch, n *Node) (index raftdef.Index, known bool) {
	if w.hidden.shown == subject.ShowsAll {
		return n.Seen.Applied, true
	}
	s, ok := w.Wire(n.ID)
	if !ok || !s.IndexesKnown || !s.RepliesKnown || s.AckUnknown {
		return 0, false
	}
	return max(s.Acked, w.wire.nodes[n.ID].last), true
}

// ReachedBefore returns the last entry that a node had reached before it stopped, and is not known to have lost.
func ReachedBefore(w *Watch, n *Node) raftdef.Index {
	if w.hidden.shown == subject.ShowsAll {
		return min(n.reachedBefore, n.Seen.LastIndex)
	}
	return n.reachedBefore
}
