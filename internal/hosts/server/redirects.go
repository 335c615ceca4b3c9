package server

import (
	"net/netip"

	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/model/operator"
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

// followRedirects returns the observer of one request's redirects.
func (g *gateway) followRedirects(client replica.ClientID, q *kv.Request) serverclient.RedirectFunc {
	n, from := g.node, g.node.id
	return func(status int, address netip.Addr) {
		to := n.server.file.Layout.NodeAt(address)
		if n.env.Logging() && to != raft.None && from != raft.None {
			n.cluster.redirects = append(n.cluster.redirects, operator.Redirect{
				Event: uint64(n.env.World().Event()), From: from, To: to, Client: uint64(client), Seq: q.Seq, Status: status,
			})
		}
		from = to
		switch {
		case q.Op == kv.Get:
		case to == n.id:
			delete(g.redirected, q.Value)
		case g.redirected == nil:
			g.redirected = map[string]raft.NodeID{q.Value: to}
		default:
			g.redirected[q.Value] = to
		}
	}
}

var _ operator.Redirecting = (*node)(nil)

// Redirects implements [operator.Redirecting].
func (n *node) Redirects() []operator.Redirect { return n.cluster.redirects }

// RedirectedWrite implements [operator.Redirecting].
func (n *node) RedirectedWrite(value string) raft.NodeID { return n.gateway.redirected[value] }

// RedirectedTo returns the other node that has answered a client's latest request in a logged run, or [raft.None].
func (n *node) RedirectedTo(client replica.ClientID, seq uint64) raft.NodeID {
	if r := n.gateway.responses[client]; r.seq == seq {
		return n.gateway.redirectTarget(r.raw)
	}
	return raft.None
}
