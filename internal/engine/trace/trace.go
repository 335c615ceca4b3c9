// Package trace records the messages between nodes during a test, and derives each node's history from them.
//
// A trace only observes. Its events come from the decoded wire, or else from what the messages say about themselves.
package trace

import (
	"slices"
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Event is the sending or the delivery of a message.
type Event struct {
	*wire.Message
	At        time.Duration
	Delivered bool
	Place     Mark
	// Node is the state of the receiver before a delivery, or of the sender before it sent the message.
	Node Node
	// Inputs is the length of the trace's recording before the event.
	Inputs int
	// ID is the event of the simulation.
	ID uint64
}

// Actor returns the node whose state the event holds.
func (e *Event) Actor() raftdef.NodeID {
	if e.Delivered {
		return e.To
	}
	return e.From
}

// Mark is a position in the trace.
type Mark int

// Position is an index in the log of a term's leader.
type Position struct{ Term, Index int64 }

// simulation is the part of a [sim.World] that a trace consults.
type simulation interface {
	Event() sim.EventID
	Now() time.Duration
	Boots(raftdef.NodeID) uint32
}

// Trace records the messages between nodes, from the wire or else from what the messages say about themselves.
type Trace struct {
	world  simulation
	events []*Event
	nodes  [sim.MaxNodes + 1]Node
	clocks [sim.MaxNodes + 1]localClock
	Habits Habits
	// Paired is set once a reply has named its request.
	Paired bool
	// converted holds the messages of packets that are not decoded from the wire.
	converted map[PacketKey][]*wire.Message
	detach    func()
	// Observer, if set, is called with each new event.
	Observer func(*Event)
	// PacketObserver, if set, is called with each packet that a node sends.
	PacketObserver func(from, to raftdef.NodeID, packet sim.Message)
	// Recording is nil unless a rule is being tested on decoded messages.
	Recording *check.Recording
	// Groups selects the Raft groups whose messages can be held. If it is nil, that is the primary group alone.
	Groups func(name string) bool

	// latestAppend is the only message whose ordinary entries still have their commands, or nil.
	latestAppend *wire.Message
	// Thins lets the trace forget old routine events; see [Trace.thin]. It has done so for the events before thinned.
	Thins   bool
	thinned Mark
}

// New returns an empty trace, which gets its messages through [Trace.Add].
func New(world simulation) *Trace {
	return &Trace{world: world, converted: map[PacketKey][]*wire.Message{}}
}

// Attach returns a trace of the primary group's messages from now on.
func Attach(world *sim.World, watch *observe.Watch) *Trace {
	t := New(world)
	_, decoded := watch.Wire(1)
	removeMirror, removeListener := observe.AddMirror(watch, converter{t, decoded}), func() {}
	if decoded {
		removeListener = observe.ListenToWire(watch, t.Add)
	}
	t.detach = func() {
		removeMirror()
		removeListener()
	}
	return t
}

// AttachGroup returns a trace of a secondary group's messages from now on.
func AttachGroup(world *sim.World, watch *observe.Watch, group string) *Trace {
	t := &Trace{world: world, Groups: func(name string) bool { return name == group }}
	t.detach = observe.ListenToGroups(watch, func(m *wire.Message, delivered bool) {
		if m.Group == group {
			t.Add(m, delivered)
		}
	})
	return t
}

// Detach stops the recording.
func (t *Trace) Detach() { t.detach() }

// Altered returns a detached copy of the events from a mark on, with changed messages.
func (t *Trace) Altered(from Mark, alter func(*wire.Message)) *Trace {
	forged := &Trace{Habits: t.Habits}
	for _, e := range t.events[from:] {
		forged.events = append(forged.events, e.Altered(alter))
	}
	return forged
}

// Events returns the events from a mark on. The caller must not modify them.
func (t *Trace) Events(from Mark) []*Event { return t.events[from:] }

// Mark returns the position of the next event.
func (t *Trace) Mark() Mark { return Mark(len(t.events)) }

func (t *Trace) Add(m *wire.Message, delivered bool) {
	id := m.From
	if delivered {
		id = m.To
	}
	n := t.Refresh(id)
	e := &Event{Message: m, At: t.world.Now(), Delivered: delivered, Place: t.Mark(), Node: *n}
	e.ID = uint64(t.world.Event())
	if t.Recording != nil {
		e.Inputs = t.Recording.Len()
	}
	t.events = append(t.events, e)
	t.limitMemory(e)
	if t.Observer != nil {
		t.Observer(e)
	}
	if delivered {
		n.receive(m)
		return
	}
	t.Paired = t.Paired || m.Request != nil
	n.send(m)
}

func Later(a, b Position) Position {
	if b.Term > a.Term || b.Term == a.Term && b.Index > a.Index {
		return b
	}
	return a
}

// RequestTerm returns the term of the request that a successful reply answers.
func RequestTerm(m *wire.Message) int64 {
	if m.Request != nil {
		return m.Request.Term
	}
	return m.Term
}

// Since returns the matching events from a mark on.
func (t *Trace) Since(from Mark, match func(*Event) bool) (events []*Event) {
	for _, e := range t.events[from:] {
		if match(e) {
			events = append(events, e)
		}
	}
	return events
}

func (t *Trace) Count(from Mark, match func(*Event) bool) int { return len(t.Since(from, match)) }

// First returns the first matching event from a mark on, or nil.
func (t *Trace) First(from Mark, match func(*Event) bool) *Event {
	if i := slices.IndexFunc(t.events[from:], match); i >= 0 {
		return t.events[int(from)+i]
	}
	return nil
}

// Last returns the last matching event before a mark, or nil.
func (t *Trace) Last(before Mark, match func(*Event) bool) *Event {
	for _, e := range slices.Backward(t.events[:before]) {
		if match(e) {
			return e
		}
	}
	return nil
}

// Reply returns the event in which a delivered request was answered, or nil. If replies do not name their requests,
// that is the next reply of its kind.
func (t *Trace) Reply(request *Event) *Event {
	return t.First(request.Place, func(e *Event) bool {
		if t.Paired {
			return !e.Delivered && e.Request == request.Message
		}
		return e.SentBy(request.To, request.Kind+1) && e.To == request.From
	})
}

// Handled reports whether a delivered request is known to have reached Raft's code. An RPC layer drops a request whose
// caller has given up. One-way messages are always handled.
func (t *Trace) Handled(request *Event) bool {
	return request.Delivered && (!t.Paired || t.Reply(request) != nil)
}

// SentSoFar selects the matching messages that were sent from a mark until now.
func (t *Trace) SentSoFar(from Mark, match Selector) Selector {
	sent := map[*wire.Message]bool{}
	for _, e := range t.events[from:] {
		if !e.Delivered && match(e.Message) {
			sent[e.Message] = true
		}
	}
	return func(m *wire.Message) bool { return sent[m] }
}

// SentBy and deliveredTo report whether the event is such a message of a node.
func (e *Event) SentBy(id raftdef.NodeID, kind wire.Kind) bool {
	return !e.Delivered && e.From == id && e.Kind == kind
}

func (e *Event) DeliveredTo(id raftdef.NodeID, kind wire.Kind) bool {
	return e.Delivered && e.To == id && e.Kind == kind
}

// Campaigns reports whether a node sends a request for a vote or a pre-vote.
func (e *Event) Campaigns(id raftdef.NodeID) bool {
	return e.SentBy(id, wire.Vote) || e.SentBy(id, wire.PreVote)
}

// Leads reports whether a node sends a message that only a leader sends.
func (e *Event) Leads(id raftdef.NodeID) bool {
	return !e.Delivered && e.From == id && e.Kind.FromLeader()
}

// Deposes reports whether a later leader's message reaches the leader of a term.
func (e *Event) Deposes(id raftdef.NodeID, term int64) bool {
	return e.Delivered && e.To == id && e.Kind.FromLeader() && e.Term > term
}

// Follows reports whether a node accepts an append or a heartbeat.
func (e *Event) Follows(id raftdef.NodeID) bool {
	return e.SentBy(id, wire.HeartbeatReply) || e.SentBy(id, wire.AppendReply) && (e.OK || !e.Has.All(wire.HasOK))
}

// Grants reports whether the event is a granted vote.
func (e *Event) Grants() bool { return e.Kind == wire.VoteReply && e.OK }

// Acknowledges returns the index that the event acknowledges, or 0.
func (e *Event) Acknowledges() int64 { return check.Acknowledged(e.Message) }

// MovedTo returns a copy of an event at another time.
func (e *Event) MovedTo(at time.Duration) *Event {
	moved := *e
	moved.At = at
	return &moved
}

// Altered returns a copy of an event with a changed message.
func (e *Event) Altered(alter func(*wire.Message)) *Event {
	copied := *e
	copied.Message = new(*e.Message)
	alter(copied.Message)
	return &copied
}
