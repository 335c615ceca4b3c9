package subject

import (
	"fmt"

	"raftsim/internal/util/deepcopy"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// stepper is a core without its type of message.
type stepper interface {
	Tick()
	Campaign() error
	Propose(command []byte) error
	// step hands the core a copy of the message if it is shared, and otherwise the message itself.
	step(m envelope, shared bool) error
	// ready returns nil when nothing is to be done.
	ready() *Output
	// output is what the last ready has left standing.
	output() *Output
	// explain fills in what a message means, if the core says so.
	explain(m envelope)
}

// driver is the stepper around a core.
type driver[M any] struct {
	core      Core[M]
	explainer Explainer[M] // nil if the core is none
	r         Ready[M]
	rpc       RPC // scratch
}

func newDriver[M any](c Core[M]) *driver[M] {
	e, _ := c.(Explainer[M])
	d := &driver[M]{core: c, explainer: e}
	d.r.packets.cloner, _ = c.(Cloner[M])
	return d
}

func (d *driver[M]) Tick()                        { d.core.Tick() }
func (d *driver[M]) Campaign() error              { return d.core.Campaign() }
func (d *driver[M]) Propose(command []byte) error { return d.core.Propose(command) }
func (d *driver[M]) output() *Output              { return &d.r.Output }

func (d *driver[M]) step(m envelope, shared bool) error {
	message := m.(*packet[M]).m
	if shared {
		message = d.r.packets.clone(message)
	}
	return d.core.Step(message)
}

func (d *driver[M]) ready() *Output {
	o := &d.r.Output
	o.forget()
	if !d.core.Ready(&d.r) {
		return nil
	}
	return o
}

func (d *driver[M]) explain(m envelope) {
	if d.explainer != nil {
		p := m.(*packet[M])
		d.rpc = RPC{}
		d.explainer.Explain(p.m, &d.rpc)
		d.rpc.message(&p.meaning)
	}
}

// forget empties what the last Ready said, and keeps the memory.
func (o *Output) forget() {
	o.Entries, o.Committed, o.Reads, o.now, o.later = o.Entries[:0], o.Committed[:0], o.Reads[:0], o.now[:0], o.later[:0]
	o.cut = 0
	if o.Snapshot != nil || o.Members != nil {
		o.Snapshot, o.Members = nil, nil
	}
}

// sent is a message and whom it is for.
type sent struct {
	to uint64
	m  envelope
}

// envelope is a message on its way.
type envelope interface {
	nodeenv.Message
	to() *address
	// Meaning implements [Meaningful].
	Meaning() *raftdef.Message
}

// address is what a message carries beside what the core says.
type address struct {
	receiver uint64
	meaning  raftdef.Message
}

func (a *address) to() *address { return a }

// Meaning implements [Meaningful].
func (a *address) Meaning() *raftdef.Message {
	if a.meaning.Kind == 0 {
		return nil
	}
	return &a.meaning
}

// packet is a message of a core.
type packet[M any] struct {
	address
	m    M
	pool *pool[M]
}

// pool wraps a node's messages in packets, reusing released ones.
type pool[M any] struct {
	free []*packet[M]
	// cloner is nil if the core does not copy its own messages.
	cloner Cloner[M]
	copier deepcopy.Copier
}

// clone copies a message. Senders reuse buffers, receivers modify what they get, and a packet may be delivered twice.
func (p *pool[M]) clone(m M) M {
	if p.cloner != nil {
		return p.cloner.Clone(m)
	}
	copied := m
	deepcopy.Detach(&p.copier, &copied)
	return copied
}

func (p *pool[M]) get(m M) *packet[M] {
	m = p.clone(m)
	if n := len(p.free); n > 0 {
		k := p.free[n-1]
		p.free = p.free[:n-1]
		k.m = m
		return k
	}
	return &packet[M]{m: m, pool: p}
}

// Name implements [nodeenv.Message].
func (p *packet[M]) Name() string {
	if p.meaning.Kind != 0 {
		return p.meaning.Name()
	}
	if m, ok := any(p.m).(interface{ Name() string }); ok {
		return m.Name()
	}
	return fmt.Sprintf("%T", p.m)
}

// Size implements [nodeenv.Message].
func (p *packet[M]) Size() int {
	if m, ok := any(p.m).(interface{ Size() int }); ok {
		return m.Size()
	}
	return p.meaning.Size()
}

// Sized implements [Sized]. Without a Size of its own or a meaning, a message has none.
func (p *packet[M]) Sized() bool {
	_, ok := any(p.m).(interface{ Size() int })
	return ok || p.meaning.Kind != 0
}

// Payload returns the core's message, for display.
func (p *packet[M]) Payload() any { return p.m }

// Release implements [nodeenv.Message].
func (p *packet[M]) Release() {
	var none M
	p.m, p.address = none, address{}
	p.pool.free = append(p.pool.free, p)
}
