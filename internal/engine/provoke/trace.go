package provoke

import (
	"slices"
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/raft"
	"raftsim/sim"
)

// event is the sending or the delivery of a message.
type event struct {
	*wire.Message
	at        time.Duration
	delivered bool
	place     mark
	// node is the state of the receiver before a delivery, or of the sender before it sent the message.
	node tracedNode
	// inputs is the length of the trace's recording before the event.
	inputs int
}

// actor returns the node whose state the event holds.
func (e *event) actor() raft.NodeID {
	if e.delivered {
		return e.To
	}
	return e.From
}

// mark is a position in the trace.
type mark int

// position is an index in the log of a term's leader.
type position struct{ term, index int64 }

// simulation is the part of a [sim.World] that a trace consults.
type simulation interface {
	Now() time.Duration
	Boots(raft.NodeID) uint32
}

// trace records the messages between nodes, from the wire or else from what the messages say about themselves.
type trace struct {
	world  simulation
	events []*event
	nodes  [sim.MaxNodes + 1]tracedNode
	clocks [sim.MaxNodes + 1]localClock
	habits habits
	// paired is set once a reply has named its request.
	paired bool
	// converted holds the messages of packets that are not decoded from the wire.
	converted map[packetKey][]*wire.Message
	detach    func()
	// observer, if set, is called with each new event.
	observer func(*event)
	// packetObserver, if set, is called with each packet that a node sends.
	packetObserver func(from, to raft.NodeID, packet sim.Message)
	// recording is nil unless a rule is being tested on decoded messages.
	recording *check.Recording
	// groups selects the Raft groups whose messages can be held. If it is nil, that is the primary group alone.
	groups func(name string) bool

	// latestAppend is the only message whose ordinary entries still have their commands, or nil.
	latestAppend *wire.Message
	// thins lets the trace forget old routine events; see [trace.thin]. It has done so for the events before thinned.
	thins   bool
	thinned mark
}

// newTrace returns an empty trace, which gets its messages through [trace.add].
func newTrace(world simulation) *trace {
	return &trace{world: world, converted: map[packetKey][]*wire.Message{}}
}

// attach returns a trace of the primary group's messages from now on.
func attach(world *sim.World, watch *observe.Watch) *trace {
	t := newTrace(world)
	onWire, mirror := watch.OnWire, watch.Mirror
	t.detach = func() { watch.OnWire, watch.Mirror = onWire, mirror }
	_, decoded := watch.Wire(1)
	watch.Mirror = converter{t, mirror, decoded}
	if !decoded {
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

// attachGroup returns a trace of a secondary group's messages from now on.
func attachGroup(world *sim.World, watch *observe.Watch, group string) *trace {
	t := &trace{world: world, groups: func(name string) bool { return name == group }}
	t.detach = func() { watch.OnGroupWire = nil }
	watch.OnGroupWire = func(m *wire.Message, delivered bool) {
		if m.Group == group {
			t.add(m, delivered)
		}
	}
	return t
}

// Detach stops the recording.
func (t *trace) Detach() { t.detach() }

// Altered returns a detached copy of the events from a mark on, with changed messages.
func (t *trace) Altered(from mark, alter func(*wire.Message)) *trace {
	forged := &trace{habits: t.habits}
	for _, e := range t.events[from:] {
		forged.events = append(forged.events, e.altered(alter))
	}
	return forged
}

// Events returns the events from a mark on. The caller must not modify them.
func (t *trace) Events(from mark) []*event { return t.events[from:] }

// mark returns the position of the next event.
func (t *trace) mark() mark { return mark(len(t.events)) }

func (t *trace) add(m *wire.Message, delivered bool) {
	id := m.From
	if delivered {
		id = m.To
	}
	n := t.refresh(id)
	e := &event{Message: m, at: t.world.Now(), delivered: delivered, place: t.mark(), node: *n}
	if t.recording != nil {
		e.inputs = t.recording.Len()
	}
	t.events = append(t.events, e)
	t.limitMemory(e)
	if t.observer != nil {
		t.observer(e)
	}
	if delivered {
		n.receive(m)
		return
	}
	t.paired = t.paired || m.Request != nil
	n.send(m)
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

// first returns the first matching event from a mark on, or nil.
func (t *trace) first(from mark, match func(*event) bool) *event {
	if i := slices.IndexFunc(t.events[from:], match); i >= 0 {
		return t.events[int(from)+i]
	}
	return nil
}

// last returns the last matching event before a mark, or nil.
func (t *trace) last(before mark, match func(*event) bool) *event {
	for _, e := range slices.Backward(t.events[:before]) {
		if match(e) {
			return e
		}
	}
	return nil
}

// reply returns the event in which a delivered request was answered, or nil. If replies do not name their requests,
// that is the next reply of its kind.
func (t *trace) reply(request *event) *event {
	return t.first(request.place, func(e *event) bool {
		if t.paired {
			return !e.delivered && e.Request == request.Message
		}
		return e.sentBy(request.To, request.Kind+1) && e.To == request.From
	})
}

// handled reports whether a delivered request is known to have reached Raft's code. An RPC layer drops a request whose
// caller has given up. One-way messages are always handled.
func (t *trace) handled(request *event) bool {
	return request.delivered && (!t.paired || t.reply(request) != nil)
}

// sentSoFar selects the matching messages that were sent from a mark until now.
func (t *trace) sentSoFar(from mark, match selector) selector {
	sent := map[*wire.Message]bool{}
	for _, e := range t.events[from:] {
		if !e.delivered && match(e.Message) {
			sent[e.Message] = true
		}
	}
	return func(m *wire.Message) bool { return sent[m] }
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

// movedTo returns a copy of an event at another time.
func (e *event) movedTo(at time.Duration) *event {
	moved := *e
	moved.at = at
	return &moved
}

// altered returns a copy of an event with a changed message.
func (e *event) altered(alter func(*wire.Message)) *event {
	copied := *e
	copied.Message = new(*e.Message)
	alter(copied.Message)
	return &copied
}
