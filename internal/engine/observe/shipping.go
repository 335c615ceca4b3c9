package observe

import (
	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// shipping is the snapshot that a node is being sent.
type shipping struct {
	by      raftdef.NodeID
	term    raftdef.Term
	changed raftdef.Index // the configuration of the sender
	boot    uint32        // of the node
	index   raftdef.Index
	base    raftdef.Index // a node whose log ends before it still needs this snapshot
}

// ships judges a part of a snapshot that leaves a leader: it finishes what it has begun to send, though there be a later one by then. If it
// did not, a node that needs long for a snapshot would never have a whole one.
func (p *promises) ships(from *Node, to raftdef.NodeID, m *raftdef.Message) {
	n := &p.w.nodes[to]
	n.noteRepair(m, p.w.world.Now())
	n.flights.clear() // what it is sent next begins anew
	if most, size := from.Options.SnapshotChunk, len(m.Install.Data); most > 0 && size > most {
		p.w.Fail(chunkTooLarge, failure.Fields{Node: from.ID, Peer: to, Bytes: uint64(size), ByteLimit: uint64(most)})
	}
	was, now := n.shipping, shipping{by: from.ID, term: m.Term, changed: from.Seen.ConfigurationIndex, boot: n.Boot, index: m.Install.Index}
	from.noteChunk(to, m, p.w.world.Now())
	if r, ok := p.w.world.Process(from.ID).(snapshotted); ok {
		// A snapshot that was serialized for this transfer is newer than the one for which the log was compacted.
		from.catchUps[to].first = min(from.catchUps[to].first, r.LatestSnapshot())
	}
	if now.by == was.by && now.term == was.term && now.index == was.index {
		n.shipping.changed = now.changed
		return // the boot stays that in which it began: of a later one the leader may have yet to hear
	}
	// A transfer ends when the node has the snapshot or all compacted entries, however far beyond them the snapshot is.
	now.base = min(from.Seen.Base, now.index)
	n.shipping = now
	begun, needed := was.index, n.Seen.LastIndex < was.base
	was.index, was.base = now.index, now.base
	if now == was && needed && !n.Wiped && !n.PutBack { // a node with another disk needs a new transfer
		p.w.Fail(snapshotAbandoned, failure.Fields{Node: from.ID, Peer: to, Index: now.index, OtherIndex: begun})
	}
}

// snapshotted is a node that tells which snapshot is on its disk: the shipped replica.
type snapshotted interface{ LatestSnapshot() raftdef.Index }

// precedes judges a node whose log begins later, since a snapshot is on the disk. The log has known the snapshot's term before: otherwise the next
// boot would take the log for one that has lost its end.
func (p *promises) precedes(n *Node) {
	r, ok := p.w.world.Process(n.ID).(snapshotted)
	if !p.exact || !ok {
		return
	}
	s, latest := &n.Seen, r.LatestSnapshot()
	term := s.BaseTerm
	if latest > s.Base {
		e := n.View.Entries(latest, latest)
		if len(e) == 0 {
			return
		}
		term = e[0].Term
	}
	if latest >= s.Base && term > s.DurableHard.Term {
		p.w.Fail(snapshotBeforeTerm, failure.Fields{Node: n.ID, Index: latest, EntryTerm: term, Term: s.DurableHard.Term})
	}
}
