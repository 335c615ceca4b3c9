package provoke

import (
	"reflect"
	"slices"
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/raft"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// event is the sending or the delivery of a message.
type event struct {
	*wire.Message
	at        time.Duration
	delivered bool
	place     mark
	// acked is the receiver's latest acknowledgement before a delivery.
	acked position
}

// mark is a position in the trace.
type mark int

// position is an index in the log of a term's leader.
type position struct{ term, index int64 }

// trace records the messages between nodes, from the wire or else from what the messages say about themselves.
type trace struct {
	world  *sim.World
	watch  *observe.Watch
	events []*event
	nodes  [sim.MaxNodes + 1]tracedNode
	// paired is set once a reply has named its request.
	paired bool
	// converted holds the messages of packets that are not decoded from the wire.
	converted map[packetKey][]*wire.Message
	detach    func()
	// groups selects the Raft groups whose messages can be held. If it is nil, that is the primary group alone.
	groups func(name string) bool
}

type tracedNode struct {
	// term is the highest term that the node has shown, acked its latest acknowledgement, and led the highest index that
	// it has sent in its latest term as a leader.
	term       int64
	acked, led position
}

func attach(world *sim.World, watch *observe.Watch) *trace {
	t := &trace{world: world, watch: watch, converted: map[packetKey][]*wire.Message{}}
	onWire, mirror := watch.OnWire, watch.Mirror
	t.detach = func() { watch.OnWire, watch.Mirror = onWire, mirror }
	if _, decoded := watch.Wire(1); !decoded {
		watch.Mirror = converter{t, mirror}
		return t
	}
	watch.OnWire = func(m *wire.Message, delivered bool) {
		if onWire != nil {
			onWire(m, delivered)
		}
		t.add(m, delivered)
	}
	return t
}

func (t *trace) mark() mark { return mark(len(t.events)) }

func (t *trace) add(m *wire.Message, delivered bool) {
	t.events = append(t.events, &event{m, t.world.Now(), delivered, t.mark(), t.nodes[m.To].acked})
	if delivered {
		return
	}
	n := &t.nodes[m.From]
	t.paired = t.paired || m.Request != nil
	if term, ok := check.SenderTerm(m); ok {
		n.term = max(n.term, term)
	}
	if index := check.Acknowledged(m); index > 0 {
		n.acked = later(n.acked, position{requestTerm(m), index})
	}
	if m.Kind == wire.Append && m.Has.All(wire.HasIndex) {
		n.led = later(n.led, position{m.Term, m.End()})
	}
}

func later(a, b position) position {
	if b.term > a.term || b.term == a.term && b.index > a.index {
		return b
	}
	return a
}

// requestTerm returns the term of the request that a successful reply answers.
func requestTerm(m *wire.Message) int64 {
	if m.Request != nil {
		return m.Request.Term
	}
	return m.Term
}

// since returns the matching events from a mark on.
func (t *trace) since(from mark, match func(*event) bool) (events []*event) {
	for _, e := range t.events[from:] {
		if match(e) {
			events = append(events, e)
		}
	}
	return events
}

func (t *trace) count(from mark, match func(*event) bool) int { return len(t.since(from, match)) }

// handled reports whether a delivered request is known to have reached Raft's code. An RPC layer drops a request whose
// caller has given up. One-way messages are always handled.
func (t *trace) handled(request *event) bool {
	answers := func(e *event) bool { return !e.delivered && e.Request == request.Message }
	return request.delivered && (!t.paired || slices.ContainsFunc(t.events[request.place:], answers))
}

// sentBy and deliveredTo report whether the event is such a message of a node.
func (e *event) sentBy(id raft.NodeID, kind wire.Kind) bool {
	return !e.delivered && e.From == id && e.Kind == kind
}

func (e *event) deliveredTo(id raft.NodeID, kind wire.Kind) bool {
	return e.delivered && e.To == id && e.Kind == kind
}

// campaigns reports whether a node sends a request for a vote or a pre-vote.
func (e *event) campaigns(id raft.NodeID) bool {
	return e.sentBy(id, wire.Vote) || e.sentBy(id, wire.PreVote)
}

// leads reports whether a node sends a message that only a leader sends.
func (e *event) leads(id raft.NodeID) bool {
	return !e.delivered && e.From == id && e.Kind.FromLeader()
}

// deposes reports whether a later leader's message reaches the leader of a term.
func (e *event) deposes(id raft.NodeID, term int64) bool {
	return e.delivered && e.To == id && e.Kind.FromLeader() && e.Term > term
}

// follows reports whether a node accepts an append or a heartbeat.
func (e *event) follows(id raft.NodeID) bool {
	return e.sentBy(id, wire.HeartbeatReply) || e.sentBy(id, wire.AppendReply) && (e.OK || !e.Has.All(wire.HasOK))
}

// grants reports whether the event is a granted vote.
func (e *event) grants() bool { return e.Kind == wire.VoteReply && e.OK }

// acknowledges returns the index that the event acknowledges, or 0.
func (e *event) acknowledges() int64 { return check.Acknowledged(e.Message) }

// messagesIn returns Raft's messages in a packet. They are the values that the trace has recorded for it.
func (t *trace) messagesIn(from, to raft.NodeID, packet sim.Message) []*wire.Message {
	if carrier, ok := packet.(wire.GroupCarrier); ok && t.groups != nil {
		return slices.DeleteFunc(slices.Clone(carrier.GroupMessages()), func(m *wire.Message) bool {
			return !t.groups(m.Group)
		})
	}
	if decoded, ok := packet.(interface{ WireMessages() []*wire.Message }); ok && len(decoded.WireMessages()) > 0 {
		return decoded.WireMessages()
	}
	if key, ok := keyOf(to, packet); ok && t.converted[key] != nil {
		return t.converted[key]
	}
	return convert(from, to, packet)
}

func convert(from, to raft.NodeID, packet sim.Message) []*wire.Message {
	m, ok := wire.Convert(subject.MeaningOf(packet), false)
	if !ok {
		return nil
	}
	m.From, m.To = from, to
	return []*wire.Message{&m}
}

// packetKey identifies a packet in flight.
type packetKey struct {
	to     raft.NodeID
	packet sim.Message
}

// keyOf reports false for a packet that has no identity.
func keyOf(to raft.NodeID, packet sim.Message) (packetKey, bool) {
	return packetKey{to, packet}, reflect.TypeOf(packet).Kind() == reflect.Pointer
}

// converter feeds a trace with the messages of nodes that identify their RPCs. It implements [observe.Mirror], and
// passes everything on to next, which may be nil.
type converter struct {
	trace *trace
	next  observe.Mirror
}

func (c converter) add(from, to raft.NodeID, packet sim.Message, delivered bool) {
	for _, m := range c.trace.messagesIn(from, to, packet) {
		if max(from, to) <= sim.MaxNodes {
			c.trace.add(m, delivered)
		}
	}
}

func (c converter) Sent(from, to raft.NodeID, m sim.Message) {
	if key, ok := keyOf(to, m); ok {
		c.trace.converted[key] = convert(from, to, m) // packets are reused
	}
	c.add(from, to, m, false)
	if c.next != nil {
		c.next.Sent(from, to, m)
	}
}

func (c converter) Received(to, from raft.NodeID, m sim.Message) {
	c.add(from, to, m, true)
	if c.next != nil {
		c.next.Received(to, from, m)
	}
}

func (c converter) Stopped(id raft.NodeID) {
	if c.next != nil {
		c.next.Stopped(id)
	}
}

func (c converter) Erased(id raft.NodeID) {
	if c.next != nil {
		c.next.Erased(id)
	}
}

func (c converter) MembersChanging() {
	if c.next != nil {
		c.next.MembersChanging()
	}
}
