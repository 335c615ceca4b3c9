package timeline

import (
	"cmp"
	"time"

	"raftsim/internal/model/capability"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// contacts records, by node ID, when real servers were last known to be part of a working cluster.
type contacts struct {
	spans [sim.MaxNodes + 1]contact
	// reconfigured is set once the members have changed. From then on only writes count, because a node may persist
	// its commit index, and with it the change, only together with a later entry.
	reconfigured bool
}

// contact spans the answers to clients during which a server could reach the answering node.
type contact struct {
	first, last time.Duration
	// replicated is set if the server has caught up with a write in that span.
	replicated bool
}

// Unsettled reports whether a node is a real server that may have an empty log, or other members than raftsim assumes.
// A server's state is hidden, so it counts as settled once it has been in contact with a working cluster for a
// heartbeat interval since the last membership change, or has caught up with a write since then.
func (p *Play) Unsettled(id raftdef.NodeID) bool {
	c := p.contacts.spans[id]
	changing := p.Changing() || len(p.Doubts()) > 0
	settled := c.replicated || c.last-c.first >= p.Scenario.Cluster.Heartbeat
	return p.caps.Has(capability.OwnMembership) && (changing || !settled)
}

// NoteReplicated records that some nodes have caught up with the latest write, if there has been one.
func (p *Play) NoteReplicated(ids []raftdef.NodeID) {
	for _, id := range ids {
		c := &p.contacts.spans[id]
		c.replicated = c.first > 0
	}
}

// noteContacts records the servers that are in contact with a node that has just answered a client.
func (p *Play) noteContacts(answering raftdef.NodeID, write bool) {
	if !p.caps.Has(capability.OwnMembership) || p.contacts.reconfigured && !write {
		return
	}
	for _, n := range p.Watch.Nodes() {
		connected := p.talk(answering, n.ID)
		if c := &p.contacts.spans[n.ID]; connected && n.Up && !p.World.Paused(n.ID) {
			c.last = p.World.Now()
			c.first = cmp.Or(c.first, c.last)
		}
	}
}
