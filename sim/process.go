package sim

import (
	"io"
	"time"

	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/wal"
)

// node is a place for a process: what outlives a crash, and the Env of the process that runs.
type node struct {
	world *World
	id    raftdef.NodeID
	start Boot
	lifeCycle
	// busyFor is the argument of DelayInputs, or nil.
	busyFor func(Message) time.Duration
	// lastDelivery is the result of LastDelivery.
	lastDelivery bool
	// gaveUp is why the last life ended, when the disk was to blame.
	gaveUp error
	boots  uint32
	clock  clock
	// skewed says that skews is not zero.
	skewed bool
	skews  Timers
	// heldUp is until when late timers hold the node up, behind until when a clock that was set back may.
	heldUp, behind time.Duration
	timers         [nodeenv.Timers]alarm
	disk           disk
	streams        streams
	wipes          int
	// busyEnd is the seq of the queuedIdle that ends the current block, or 0.
	busyEnd uint64
}

var _ Env = (*node)(nil)

// Now implements [Env].
func (n *node) Now() time.Duration { return n.clock.read(n.world.now) }

// SetTimer implements [Env]. It panics when t is no timer a process may use.
func (n *node) SetTimer(t TimerID, at time.Duration) {
	if n.skewed {
		at = n.skew(at)
	}
	if n.clock.plain {
		n.world.arm(&n.timers[t], at, queuedTimer.of(uint16(n.id), uint32(t)))
		return
	}
	n.clock.armed[t] = at
	n.world.arm(&n.timers[t], n.clock.when(at), queuedTimer.of(uint16(n.id), uint32(t)))
}

// StopTimer implements [Env]. It panics when t is no timer a process may use.
func (n *node) StopTimer(t TimerID) { n.timers[t].armed = never }

// Exists says whether there is a node of that name, running or not.
func (n *node) Exists(id raftdef.NodeID) bool { return id-1 < raftdef.NodeID(len(n.world.nodes)) }

// Send implements [Env].
func (n *node) Send(to raftdef.NodeID, m Message) {
	w := n.world
	size := m.Size()
	w.counters.Messages++
	w.counters.Bytes += uint64(size)
	if w.hooks.Sent != nil {
		caller := w.running
		w.running = raftdef.None
		w.hooks.Sent(n.id, to, m)
		w.running = caller
	}
	w.net.send(w.net.newPacket(route{from: n.id, to: to}, m, size), n.Exists(to) && to != n.id)
}

// LastDelivery reports, during Receive, whether the network holds no duplicate of the message.
func (n *node) LastDelivery() bool { return n.lastDelivery }

// FS implements [Env].
func (n *node) FS() wal.FS { return &n.disk }

// Draw implements [Env].
func (n *node) Draw(purpose string, bound uint64) uint64 { return n.streams.draw(purpose, bound) }

// Logging implements [Env].
func (n *node) Logging() bool { return n.world.hooks.Log != nil }

// Log implements [Env].
func (n *node) Log(line string) {
	w := n.world
	if w.hooks.Log == nil {
		return
	}
	caller := w.running
	w.running = raftdef.None
	w.hooks.Log(n.id, line)
	w.running = caller
}

func (n *node) disarm() {
	for i := range n.timers {
		n.timers[i] = alarm{armed: never, queued: never}
	}
}

// giveBack closes a process that holds what Go's memory management does not see, such as a program that runs.
func giveBack(p Process) {
	if c, ok := p.(io.Closer); ok {
		_ = c.Close()
	}
}

// Close closes every running process that implements [io.Closer], as a crash would. The simulation must not be run
// afterwards.
func (w *World) Close() {
	w.stopped = true
	for _, n := range w.nodes {
		giveBack(n.process)
	}
	w.closeResource()
}
