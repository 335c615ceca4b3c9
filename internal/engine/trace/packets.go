package trace

import (
	"net/netip"
	"reflect"
	"slices"

	"raftsim/internal/linux/kernel/netstack"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// MessagesIn returns Raft's messages in a packet. They are the values that the trace has recorded for it.
func (t *Trace) MessagesIn(from, to raftdef.NodeID, packet sim.Message) []*wire.Message {
	if carrier, ok := packet.(wire.GroupCarrier); ok && t.Groups != nil {
		return slices.DeleteFunc(slices.Clone(carrier.GroupMessages()), func(m *wire.Message) bool {
			return !t.Groups(m.Group)
		})
	}
	if decoded, ok := packet.(interface{ WireMessages() []*wire.Message }); ok && len(decoded.WireMessages()) > 0 {
		return decoded.WireMessages()
	}
	if key, ok := KeyOf(to, packet); ok && t.converted[key] != nil {
		return t.converted[key]
	}
	return convert(from, to, packet)
}

func convert(from, to raftdef.NodeID, packet sim.Message) []*wire.Message {
	m, ok := wire.Convert(subject.MeaningOf(packet), false)
	if !ok {
		return nil
	}
	m.From, m.To = from, to
	return []*wire.Message{&m}
}

// PacketKey identifies a packet in flight.
type PacketKey struct {
	to     raftdef.NodeID
	packet sim.Message
}

// KeyOf reports false for a packet that has no identity.
func KeyOf(to raftdef.NodeID, packet sim.Message) (PacketKey, bool) {
	return PacketKey{to, packet}, reflect.TypeOf(packet).Kind() == reflect.Pointer
}

// converter feeds a trace with the messages of nodes that identify their RPCs. It implements [observe.Mirror].
type converter struct {
	trace *Trace
	// decoded is set if the trace gets its messages from the wire instead.
	decoded bool
}

func (c converter) add(from, to raftdef.NodeID, packet sim.Message, delivered bool) {
	if c.decoded {
		return
	}
	for _, m := range c.trace.MessagesIn(from, to, packet) {
		if max(from, to) <= sim.MaxNodes {
			c.trace.Add(m, delivered)
		}
	}
}

func (c converter) Sent(from, to raftdef.NodeID, m sim.Message) {
	if key, ok := KeyOf(to, m); ok && !c.decoded {
		c.trace.converted[key] = convert(from, to, m) // packets are reused
	}
	c.add(from, to, m, false)
	if c.trace.PacketObserver != nil {
		c.trace.PacketObserver(from, to, m)
	}
}

func (c converter) Received(to, from raftdef.NodeID, m sim.Message) {
	c.add(from, to, m, true)
}

func (converter) Stopped(raftdef.NodeID) {}
func (converter) Erased(raftdef.NodeID)  {}
func (converter) MembersChanging()       {}

// Segment is a packet of a native program.
type Segment interface {
	HasData() bool
	Ends() [2]netip.AddrPort
	Resets(ends [2]netip.AddrPort) bool
	ConnectionResets() (toReceiver, toSender *netstack.Packet)
}

// Relays reports whether a packet has data, but none of Raft's own messages.
func (t *Trace) Relays(from, to raftdef.NodeID, packet sim.Message) bool {
	if p, ok := packet.(Segment); ok && !p.HasData() {
		return false
	}
	_, grouped := packet.(wire.GroupCarrier)
	_, identified := KeyOf(to, packet)
	return identified && !grouped && len(t.MessagesIn(from, to, packet)) == 0
}
