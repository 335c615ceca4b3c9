package play

import "raftsim/raft"

// MayBeEmpty reports whether a node is a real server that has not been in contact with the cluster at the time of any
// answer to a client. A server's log is hidden, so this is the only sign that it may never have received an entry.
func (p *Play) MayBeEmpty(id raft.NodeID) bool { return p.runsServers() && !p.contacted[id] }

func (p *Play) runsServers() bool { return p.subject != nil && p.subject.Server }

// noteContacts records the servers that are in contact with a node that has just answered a client.
func (p *Play) noteContacts(answering raft.NodeID) {
	if !p.runsServers() {
		return
	}
	for _, n := range p.Watch.Nodes() {
		connected := n.ID == answering || p.delivers(answering, n.ID) && p.delivers(n.ID, answering)
		if connected && n.Up && !p.World.Paused(n.ID) {
			p.contacted[n.ID] = true
		}
	}
}
