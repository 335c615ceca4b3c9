package server

import (
	"slices"

	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/model/operator"
	"raftsim/internal/util/printable"
	"raftsim/raft/kv"
)

// bytesPerCall is the amount of data that a program encodes or decodes for the cost of simulating one system call.
const bytesPerCall = 2048

var (
	_ operator.ReadInspector = (*node)(nil)
	_ operator.Metered       = (*node)(nil)
)

// keepRead keeps the response to a successful read for [node.ReadMetadata].
func (g *gateway) keepRead(q *kv.Request, reply *serverclient.Reply) {
	if q.Op != kv.Get || reply.Err != nil || reply.Raw == nil {
		return
	}
	if g.reads == nil {
		g.reads = map[string]*serverclient.Response{}
	}
	g.reads[q.Key] = reply.Raw
}

// ReadMetadata implements [operator.ReadInspector].
func (n *node) ReadMetadata(key string) (all []operator.Attribute) {
	if r := n.gateway.reads[key]; r != nil {
		all = r.Metadata()
	}
	for i, a := range all { // failures quote them
		all[i] = operator.Attribute{Name: printable.Line(a.Name), Value: printable.Line(a.Value)}
	}
	return all
}

// Work implements [operator.Metered].
func (n *node) Work() int64 {
	work := n.machine.Work()
	return work.Calls + work.Bytes/bytesPerCall
}

// AbortedAfterDiskError implements [operator.Aborter].
func (n *node) AbortedAfterDiskError() bool {
	return slices.ContainsFunc(n.hosts, func(h *host) bool { return h.machine.AbortedAfterDiskError() })
}
