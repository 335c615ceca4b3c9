package server

import (
	"net/netip"

	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/model/operator"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// A node's gateway follows redirects, so the simulation sees its answer where another server has given it. This file
// keeps that server, so that failures and explanations name it.

// redirectTarget returns the other node that has sent a response, or [raftdef.None].
func (g *gateway) redirectTarget(r *serverclient.Response) raftdef.NodeID {
	if r == nil || !r.Redirected.IsValid() {
		return raftdef.None
	}
	if id := g.node.server.file.Layout.NodeAt(r.Redirected); id != g.node.id {
		return id
	}
	return raftdef.None
}

// followRedirects returns the observer of one request's redirects.
func (g *gateway) followRedirects(client nodeenv.ClientID, q *kv.Request) serverclient.RedirectFunc {
	n, from := g.node, g.node.id
	return func(status int, address netip.Addr) {
		to := n.server.file.Layout.NodeAt(address)
		if n.env.Logging() && to != raftdef.None && from != raftdef.None {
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
			g.redirected = map[string]raftdef.NodeID{q.Value: to}
		default:
			g.redirected[q.Value] = to
		}
	}
}

var _ operator.Redirecting = (*node)(nil)

// Redirects implements [operator.Redirecting].
func (n *node) Redirects() []operator.Redirect { return n.cluster.redirects }

// RedirectedWrite implements [operator.Redirecting].
func (n *node) RedirectedWrite(value string) raftdef.NodeID { return n.gateway.redirected[value] }

// RedirectedTo returns the other node that has answered a client's latest request in a logged run, or [raftdef.None].
func (n *node) RedirectedTo(client nodeenv.ClientID, seq uint64) raftdef.NodeID {
	if r := n.gateway.responses[client]; r.seq == seq {
		return n.gateway.redirectTarget(r.raw)
	}
	return raftdef.None
}
