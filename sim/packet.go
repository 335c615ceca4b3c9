package sim

import (
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

// route names a link. client is 0 between nodes; otherwise, the client's end is [raftdef.None].
type route struct {
	from, to raftdef.NodeID
	client   ClientID
}

// packet is a message, request or response in flight. Its copies share it.
type packet struct {
	route
	// message is nil unless kind is queuedMessage. The other kinds use body.
	message Message
	body    *clientBody
	cause   EventID
	size    int
	kind    queuedKind
	// copies counts the copies that are yet to be delivered or dropped.
	copies uint8
}

// clientBody is large, so it is allocated apart from its packet, and reused with the packet's place in the slab.
type clientBody struct {
	request  kv.Request
	response Response
	deliver  func()
}

// newPacket returns a packet that the caller must fill, and then send or drop. It may move the other packets, so
// a pointer from before a call into a process or hook is good only for reading.
func (net *network) newPacket(kind queuedKind, r route, size int) (ref uint32, p *packet) {
	ref = net.packets.take()
	p = net.packets.at(ref)
	p.kind, p.route, p.size = kind, r, size
	p.message, p.cause, p.copies = nil, net.world.cause, 1
	if kind != queuedMessage && p.body == nil {
		p.body = new(clientBody)
	}
	return ref, p
}

// consume frees one copy of a packet, and the packet with its last copy.
func (net *network) consume(ref uint32) {
	p := net.packets.at(ref)
	p.copies--
	if p.copies > 0 {
		return
	}
	net.packets.drop(ref)
	if p.message != nil {
		p.message.Release()
	}
}

// drop counts, traces and frees a copy that does not arrive, as a part of the current event.
func (net *network) drop(ref uint32, why Drop) {
	w, p := net.world, net.packets.at(ref)
	if p.kind == queuedOutside { // an [Event] cannot describe it
		net.consume(ref)
		return
	}
	switch why {
	case DropCut:
		w.counters.Cut++
	case DropDown, DropNowhere:
		w.counters.Unreachable++
	}
	w.print.event(w.now, word(EventDrop, uint16(p.to), uint16(p.from), uint32(why)|uint32(p.client)<<8), p.cause)
	if w.hooks.Trace != nil {
		w.tracePacket(EventDrop, p, why)
	}
	net.consume(ref)
}

// tracePacket passes the delivery or the drop of a packet to the Trace hook.
func (w *World) tracePacket(kind EventKind, p *packet, why Drop) {
	e := w.trace(kind, p.cause)
	e.From, e.Node, e.Client, e.Message, e.Drop = p.from, p.to, p.client, p.message, why
	switch p.kind {
	case queuedRequest:
		e.Request = &p.body.request
	case queuedAnswer:
		e.Response = &p.body.response
	}
	w.show()
}

// messages yields the packets that are in flight between nodes.
func (net *network) messages(yield func(*packet) bool) {
	for i := range net.packets.items {
		if p := &net.packets.items[i]; p.copies > 0 && p.message != nil && !yield(p) {
			return
		}
	}
}
