package play

import (
	"cmp"
	"time"

	"raftsim/raft"
)

// contact spans the answers to clients during which a server could reach the answering node.
type contact struct{ first, last time.Duration }

// MayBeEmpty reports whether a node is a real server that has not been in contact with a working cluster for a
// heartbeat interval. A server's log is hidden, so this is the only sign that it may never have received an entry.
func (p *Play) MayBeEmpty(id raft.NodeID) bool {
	c := p.contacts[id]
	return p.runsServers() && c.last-c.first < p.Scenario.Cluster.Heartbeat
}

func (p *Play) runsServers() bool { return p.subject != nil && p.subject.Server }

// noteContacts records the servers that are in contact with a node that has just answered a client.
func (p *Play) noteContacts(answering raft.NodeID) {
	if !p.runsServers() {
		return
	}
	for _, n := range p.Watch.Nodes() {
		connected := n.ID == answering || p.delivers(answering, n.ID) && p.delivers(n.ID, answering)
		if c := &p.contacts[n.ID]; connected && n.Up && !p.World.Paused(n.ID) {
			c.last = p.World.Now()
			c.first = cmp.Or(c.first, c.last)
		}
	}
}
