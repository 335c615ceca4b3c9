package server

import (
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/wire"
	"raftsim/raft/kv"
)

// This file reports the events beside the messages that identify a known bug of a Raft library.

func (n *node) remarkLine(line string) {
	wire.Remark{Kind: wire.Logged, Node: n.id, Text: line}.Notify(n.cluster.tap)
}

func (n *node) remarkTransfer() {
	wire.Remark{Kind: wire.TransferRequested, Node: n.id}.Notify(n.cluster.tap)
}

func (n *node) remarkReply(q *kv.Request, reply *serverclient.Reply) {
	if q.Op == kv.Get || reply.Raw == nil {
		return
	}
	r := wire.Remark{Kind: wire.WriteAnswered, Node: n.id}
	if reply.Err != nil {
		r.Text = string(reply.Raw.Body)
	}
	r.Notify(n.cluster.tap)
}
