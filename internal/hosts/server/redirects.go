package server

import (
	"raftsim/internal/hosts/serverclient"
	"raftsim/raft"
	"raftsim/raft/kv"
	"raftsim/raft/replica"
)

// A node's gateway follows redirects, so the simulation sees its answer where another server has given it. This file
// keeps that server, so that failures and explanations name it.

// redirectTarget returns the other node that has sent a response, or [raft.None].
func (g *gateway) redirectTarget(r *serverclient.Response) raft.NodeID {
	if r == nil || !r.Redirected.IsValid() {
		return raft.None
	}
	if id := g.node.server.file.Layout.NodeAt(r.Redirected); id != g.node.id {
		return id
	}
	return raft.None
}

func (g *gateway) keepRedirect(q *kv.Request, r *serverclient.Response) {
	id := g.redirectTarget(r)
	if id == raft.None || q.Op == kv.Get {
		return
	}
	if g.redirected == nil {
		g.redirected = map[string]raft.NodeID{}
	}
	g.redirected[q.Value] = id
}

// RedirectedWrite returns the other node that has answered the write of a value, or [raft.None].
func (n *node) RedirectedWrite(value string) raft.NodeID { return n.gateway.redirected[value] }

// RedirectedTo returns the other node that has answered a client's latest request in a logged run, or [raft.None].
func (n *node) RedirectedTo(client replica.ClientID, seq uint64) raft.NodeID {
	if r := n.gateway.responses[client]; r.seq == seq {
		return n.gateway.redirectTarget(r.raw)
	}
	return raft.None
}
