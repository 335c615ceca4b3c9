package provoke

import (
	"net/netip"
	"reflect"
	"slices"

	"raftsim/internal/engine/observe"
	"raftsim/internal/linux/kernel/netstack"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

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
	// decoded is set if the trace gets its messages from the wire instead.
	decoded bool
}

func (c converter) add(from, to raft.NodeID, packet sim.Message, delivered bool) {
	if c.decoded {
		return
	}
	for _, m := range c.trace.messagesIn(from, to, packet) {
		if max(from, to) <= sim.MaxNodes {
			c.trace.add(m, delivered)
		}
	}
}

func (c converter) Sent(from, to raft.NodeID, m sim.Message) {
	if key, ok := keyOf(to, m); ok && !c.decoded {
		c.trace.converted[key] = convert(from, to, m) // packets are reused
	}
	c.add(from, to, m, false)
	if c.trace.packetObserver != nil {
		c.trace.packetObserver(from, to, m)
	}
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

func (c converter) ChangeRequested(id raft.NodeID, votes bool) {
	if next, ok := c.next.(observe.ChangeObserver); ok {
		next.ChangeRequested(id, votes)
	} else {
		c.MembersChanging()
	}
}

func (c converter) ChangeCommitted(id raft.NodeID, votes bool, by raft.NodeID) {
	if next, ok := c.next.(observe.ChangeObserver); ok {
		next.ChangeCommitted(id, votes, by)
	}
}

// segment is a packet of a native program.
type segment interface {
	HasData() bool
	Ends() [2]netip.AddrPort
	Resets(ends [2]netip.AddrPort) bool
	ConnectionResets() (toReceiver, toSender *netstack.Packet)
}

// relays reports whether a packet has data, but none of Raft's own messages.
func (t *trace) relays(from, to raft.NodeID, packet sim.Message) bool {
	if p, ok := packet.(segment); ok && !p.HasData() {
		return false
	}
	_, grouped := packet.(wire.GroupCarrier)
	_, identified := keyOf(to, packet)
	return identified && !grouped && len(t.messagesIn(from, to, packet)) == 0
}
