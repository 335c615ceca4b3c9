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
	// ref is the index in the network's packets, by which a queued event names the packet.
	ref      uint32
	nextFree *packet
}

func (p *packet) arrival() queuedWhat { return p.kind.of(uint16(p.to), p.ref) }

// clientBody is large, so a packet has none until it needs one.
type clientBody struct {
	request  kv.Request
	response Response
	deliver  func()
}

// newPacket returns a packet that the caller must send.
func (net *network) newPacket(r route, m Message, size int) *packet {
	p := net.free
	if p == nil {
		p = &packet{ref: uint32(len(net.packets))}
		net.packets = append(net.packets, p)
	}
	net.free = p.nextFree
	p.kind, p.route, p.message, p.size = queuedMessage, r, m, size
	p.cause, p.copies = net.world.cause, 1
	return p
}

// newClientPacket is like newPacket for the other kinds. The caller fills the body.
func (net *network) newClientPacket(kind queuedKind, r route, size int) *packet {
	p := net.newPacket(r, nil, size)
	p.kind = kind
	if p.body == nil {
		p.body = new(clientBody)
	}
	return p
}

// consume frees one copy of a packet, and the packet with its last copy. For a message, [packet.release] must follow.
// Together, they would be too large to be inlined; BenchmarkIdle3 shows the gain.
func (net *network) consume(p *packet) {
	p.copies--
	if p.copies == 0 {
		p.nextFree, net.free = net.free, p
	}
}

// release returns the packet's message to its sender, if no copy is left.
func (p *packet) release() {
	if p.copies == 0 && p.message != nil {
		p.message.Release()
	}
}

// drop counts, traces and frees a copy that does not arrive, as a part of the current event.
func (net *network) drop(p *packet, why Drop) {
	w := net.world
	if p.kind == queuedOutside { // an [Event] cannot describe it
		net.consume(p)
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
	net.consume(p)
	p.release()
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
	for _, p := range net.packets {
		if p.copies > 0 && p.message != nil && !yield(p) {
			return
		}
	}
}
