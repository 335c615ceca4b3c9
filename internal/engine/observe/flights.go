package observe

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// flights are the messages with entries on their way to a node, each of which follows the one before. Where one does not follow, its sender has begun
// anew.
type flights struct {
	by      raftdef.NodeID
	term    raftdef.Term
	changed raftdef.Index // the configuration of the sender
	list    []flight
	bytes   int
}

type flight struct {
	last  raftdef.Index
	bytes int
}

func (f *flights) clear() { f.list, f.bytes = f.list[:0], 0 }

// sends judges a message with entries that leaves a leader.
func (p *promises) sends(from *Node, to raftdef.NodeID, m *raftdef.Message) {
	if !p.exact {
		return
	}
	if last := m.Append.Entries[len(m.Append.Entries)-1].Index; last > m.Append.Commit && p.learner(from, to) {
		p.w.Fail(uncommittedToLearner, failure.Fields{Node: from.ID, Peer: to, Index: last, Commit: m.Append.Commit})
	}
	if p.sizes {
		p.fits(from, to, m)
	}
}

// learner says whether a node is a learner, by what is committed and by what the sender goes by.
func (p *promises) learner(from *Node, to raftdef.NodeID) bool {
	if len(p.w.Members.Configuration.Learners) == 0 || MemberOf(p.w.Members.Configuration.Learners, to) == nil {
		return false
	}
	g := from.Configuration()
	return g != nil && MemberOf(g.Learners, to) != nil && MemberOf(g.Outgoing, to) == nil // who is to become a learner still votes
}

// fits judges how much a message has, and how much is on its way with it.
func (p *promises) fits(from *Node, to raftdef.NodeID, m *raftdef.Message) {
	c, f := from.Options, &p.w.nodes[to].flights
	entries, size := m.Append.Entries, 0
	for k := range entries {
		size += entries[k].Size()
	}
	if n := len(entries); n > 1 && (c.MaxEntries > 0 && n > c.MaxEntries || c.MaxAppendBytes > 0 && size > c.MaxAppendBytes) {
		p.w.Fail(appendTooLarge, failure.Fields{Node: from.ID, Peer: to, Count: uint64(n), Bytes: uint64(size)})
	}
	if !p.inflight {
		return
	}
	if at := from.Seen.ConfigurationIndex; f.by != from.ID || f.term != m.Term || f.changed != at || len(f.list) > 0 && f.list[len(f.list)-1].last != m.Append.PrevIndex {
		f.by, f.term, f.changed = from.ID, m.Term, at
		f.clear()
	}
	if c.MaxInflight > 0 && len(f.list) >= c.MaxInflight || c.MaxInflightBytes > 0 && len(f.list) > 0 && f.bytes >= c.MaxInflightBytes {
		p.w.Fail(windowExceeded, failure.Fields{Node: from.ID, Peer: to, Count: uint64(len(f.list)), Bytes: uint64(f.bytes)})
	}
	f.list, f.bytes = append(f.list, flight{entries[len(entries)-1].Index, size}), f.bytes+size
}

// answered is told of a message that a node is about to handle: what it acknowledges is not on its way any more.
func (p *promises) answered(m *raftdef.Message) {
	if int(m.From) >= len(p.w.nodes) {
		return
	}
	f := &p.w.nodes[m.From].flights
	if m.Kind != raftdef.MsgAppendReply || !m.AppendReply.Success {
		f.clear() // its sender may begin anew
		return
	}
	k := 0
	for ; k < len(f.list) && f.list[k].last <= m.AppendReply.Match; k++ {
		f.bytes -= f.list[k].bytes
	}
	f.list = slices.Delete(f.list, 0, k)
}
