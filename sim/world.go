package sim

import (
	"io"
	"math"
	"runtime/debug"
	"time"

	"raftsim/internal/fault"
	"raftsim/raft/raftdef"
)

// MaxNodes and MaxHosts limit the nodes and clients in a simulation.
const (
	MaxNodes = 99
	MaxHosts = math.MaxUint16
)

// World is one simulation: nodes, network, disks, clients and virtual time. It is not safe for concurrent use.
type World struct {
	now time.Duration
	// event numbers the events so far. cause is the one under way, 0 between events.
	event, cause EventID
	print        fingerprint
	// running is the node whose code runs, raftdef.None when none does.
	running raftdef.NodeID
	stopped bool
	// keepDrives is set by [World.KeepDrives].
	keepDrives bool
	// inside is true while an event is handled.
	inside bool
	nodes  []*node
	hosts  []*host
	net    network

	syncs   slab[syncing]
	scripts slab[script]
	orders  slab[order]

	counters Counters
	hooks    Hooks
	config   Config
	streams  streams
	failure  *Failure
	patience patience
	traced   Event
	queue    queue
	// shared holds the values of [node.Shared].
	shared map[any]any
	// resource is the value of [World.Resource].
	resource io.Closer
	// powerFailures is the result of [World.PowerFailures].
	powerFailures []PowerFailure
	faults        fault.Record
}

// script is a callback to come.
type script struct {
	run   func()
	cause EventID
}

// New returns an empty simulation at time 0.
func New(c Config) *World {
	w := &World{
		config:   c,
		hooks:    c.Hooks,
		streams:  streams{seed: c.Seed, owner: ofWorld},
		print:    fingerprint(scramble(c.Seed)),
		patience: patience{atOnce: mostAtOnce, underWay: mostUnderWay},
	}
	w.queue.seq = firstSeq
	w.net = network{world: w, seeds: newLinkSeeds(c.Seed)}
	w.net.outsiders, w.net.shifts = map[ClientID]*host{}, map[*packet]time.Duration{}
	w.net.clientSettings = w.net.settings(c.ClientLink)
	if c.Name == nil {
		w.config.Name = Message.Name
	}
	w.faults.Now = func() fault.Moment {
		return fault.Moment{At: w.now, Event: uint64(w.event), Between: !w.inside}
	}
	return w
}

// AddNode adds a node, n1 first, then n2 and so on, and returns its id, or raftdef.None when there
// are [MaxNodes] already. It boots at the current time, as an event of its own.
func (w *World) AddNode(boot Boot) raftdef.NodeID {
	id := w.AddAbsent(boot)
	if n := w.node(id); n != nil {
		w.scheduleBoot(n)
	}
	return id
}

// AddAbsent is like [World.AddNode], but the node stays down until [World.Restart] boots it.
func (w *World) AddAbsent(boot Boot) raftdef.NodeID {
	if len(w.nodes) == MaxNodes {
		return raftdef.None
	}
	id := raftdef.NodeID(len(w.nodes) + 1)
	n := &node{world: w, id: id, start: boot, streams: streams{seed: w.config.Seed, owner: ofNode.of(uint64(id), 0)}}
	n.clock.plain = true
	n.disk.init(n, w.config.Disk)
	n.disarm()
	w.nodes = append(w.nodes, n)
	w.net.addNode(id, w.config.Link)
	return id
}

// Step handles the next event. It returns false if none remains or the simulation has ended. It panics if called during
// an event.
func (w *World) Step() bool {
	if w.stopped {
		return false
	}
	w.enter()
	defer w.leave()
	for {
		e, ok := w.queue.pop(math.MaxInt64)
		if !ok {
			return false
		}
		before := w.event
		w.handle(e)
		if w.event >= w.patience.next {
			w.look()
		}
		if w.event != before {
			return w.failure == nil
		}
	}
}

// RunUntil handles all events up to and including time t and advances the clock to t, unless the simulation stops
// first. It does nothing if t has passed, and panics if called during an event.
func (w *World) RunUntil(t time.Duration) {
	if w.stopped || t < w.now {
		return
	}
	w.enter()
	defer w.leave()
	for {
		e, ok := w.queue.pop(t)
		if !ok {
			break
		}
		if e.kind() == queuedMessage && len(w.net.cuts) == 0 { // a fast path; BenchmarkIdle3 shows its gain
			w.deliver(e)
		} else {
			w.handle(e)
		}
		if w.event >= w.patience.next {
			w.look()
		}
		if w.stopped {
			return
		}
	}
	w.now = t
}

// Stop ends the simulation after the current event.
func (w *World) Stop() { w.stopped = true }

func (w *World) enter() {
	if w.inside {
		panic("sim: Step and RunUntil cannot be called while an event is handled; use At")
	}
	w.inside = true
}

// leave is deferred around the run loop, so that a panic costs nothing until it happens.
func (w *World) leave() {
	if v := recover(); v != nil {
		kind := FailurePanic
		if w.running == raftdef.None {
			kind = FailureTestbed
		}
		w.fail(Failure{Kind: kind, Node: w.running, Value: v, Stack: string(debug.Stack())})
	}
	w.running = raftdef.None
	w.inside = false
	w.cause = 0
}

// fail ends the world. The first failure is the one that counts.
func (w *World) fail(f Failure) {
	w.stopped = true
	if w.failure == nil {
		f.Event, f.At = w.cause, w.now
		w.failure = &f
	}
}

// Failure returns the reason the simulation ended early, or nil.
func (w *World) Failure() *Failure { return w.failure }

// Now returns the current virtual time.
func (w *World) Now() time.Duration { return w.now }

// Event returns the ID of the current or most recent event, which is also the event count.
func (w *World) Event() EventID { return w.event }

// Fingerprint returns a hash of all events so far.
func (w *World) Fingerprint() uint64 { return uint64(w.print) }

// Mix adds x to the fingerprint.
func (w *World) Mix(x uint64) { w.print.mix(x) }

// Counters returns the live counters.
func (w *World) Counters() *Counters { return &w.counters }

// At runs f as an event at time t, or at the current time when t has passed.
func (w *World) At(t time.Duration, f func()) {
	if f == nil {
		return
	}
	ref := w.scripts.put(script{run: f, cause: w.cause})
	w.queue.push(max(t, w.now), queuedScript.of(0, ref))
}

// Draw returns a random number in [0,n) from the named global stream, or 0 if n is 0.
func (w *World) Draw(purpose string, n uint64) uint64 { return w.streams.draw(purpose, n) }

// Nodes returns the number of nodes.
func (w *World) Nodes() int { return len(w.nodes) }

// Process returns the process of a node that is up, else nil.
func (w *World) Process(id raftdef.NodeID) Process {
	if n := w.node(id); n != nil {
		return n.process
	}
	return nil
}

// Running returns the node whose code is executing, or [raftdef.None].
func (w *World) Running() raftdef.NodeID { return w.running }

// Up reports whether a node is running or paused.
func (w *World) Up(id raftdef.NodeID) bool { return w.Process(id) != nil }

// Paused reports whether a node is paused.
func (w *World) Paused(id raftdef.NodeID) bool {
	n := w.node(id)
	return n != nil && n.is(paused)
}

// Boots returns the number of a node's boot attempts.
func (w *World) Boots(id raftdef.NodeID) uint32 {
	if n := w.node(id); n != nil {
		return n.boots
	}
	return 0
}

// node returns nil when there is no such node.
func (w *World) node(id raftdef.NodeID) *node {
	if id == raftdef.None || id > raftdef.NodeID(len(w.nodes)) {
		return nil
	}
	return w.nodes[id-1]
}
