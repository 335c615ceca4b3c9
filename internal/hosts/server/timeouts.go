package server

import (
	"cmp"
	"time"

	"raftsim/internal/hosts/native"
	"raftsim/internal/hosts/server/tap"
	"raftsim/internal/linux/kernel"
	"raftsim/internal/model/capability"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// raftsim cannot reach into a server's timers. This file produces the same effects from outside.

// minElection is the shortest election timeout that a server is given.
const minElection = 10 * time.Millisecond

// acceptable adjusts timeouts that servers refuse to start with.
func (s *server) acceptable(t raftdef.Timeouts) raftdef.Timeouts {
	t.ElectionMin = max(t.ElectionMin, minElection)
	t.ElectionMax = max(t.ElectionMax, t.ElectionMin)
	t.Heartbeat = min(t.Heartbeat, t.ElectionMin-time.Millisecond)
	t.Heartbeat = capability.Set{MinHeartbeats: s.file.MinHeartbeats()}.Heartbeat(t.ElectionMin, t.Heartbeat)
	return t
}

// SetTimeouts implements [nodeenv.Tunable]. It kills the server and starts it with the new timeouts.
func (n *node) SetTimeouts(t nodeenv.Timeouts) {
	old := n.options.Timeouts
	n.options.Timeouts = raftdef.Timeouts{
		ElectionMin: cmp.Or(t.ElectionMin, old.ElectionMin), ElectionMax: cmp.Or(t.ElectionMax, old.ElectionMax),
		Heartbeat: cmp.Or(t.Heartbeat, old.Heartbeat),
	}
	if n.running() && !n.retiming && n.options.Timeouts != old {
		n.machine.Log("raftsim: restarting the server with new timeouts")
		n.retiming = true
		n.stop(false, func([]*native.ExitError) {
			n.retiming = false
			n.scheduleStart(0, n.phaseRange())
		})
	}
}

// Timer implements [nodeenv.Process]. To force an election, it delays incoming packets until the server's own timer
// has expired.
func (n *node) Timer(t nodeenv.TimerID) {
	if t == nodeenv.TimerElection && n.delayed == nil && n.state().role != raftdef.Leader {
		n.delayed = []nodeenv.Message{}
		n.delayOver = false
		n.cancelDelay = n.machine.Kernel.After(n.options.Timeouts.ElectionMax, func() { n.delayOver = true })
	}
	before := n.state()
	n.machine.Timer(t)
	n.backlog.deliver()
	if n.delayed != nil && (n.delayOver || n.state() != before) {
		n.cancelDelay()
		for _, packet := range n.delayed {
			n.machine.Receive(raftdef.None, packet)
		}
		n.delayed = nil
	}
}

// TimerName names the timer in traces. Saved traces are compared line by line, so the name must not change.
func (n *node) TimerName() string { return n.machine.TimerName() }

// Receive implements [nodeenv.Process].
func (n *node) Receive(from raftdef.NodeID, packet nodeenv.Message) {
	if c, ok := packet.(tap.Carrier); ok {
		packet = c.Unlabelled()
	}
	n.checkStorm(from, packet)
	if p, ok := packet.(*kernel.Packet); ok {
		n.cluster.formation.packet(from, n.id, len(p.Data) > 0)
	}
	if from == n.cluster.latestLeader {
		n.heardTerm = n.cluster.latestTerm
	}
	if n.delayed != nil {
		n.delayed = append(n.delayed, packet)
		return
	}
	if n.backlog.resuming() || n.backlog.peers != nil {
		n.backlog.deferPacket(from, packet)
		return
	}
	n.machine.Receive(from, packet)
}

// NextDeadline lets a timeline await the timeouts of the server's threads.
func (n *node) NextDeadline(notBefore time.Duration) (time.Duration, bool) {
	return n.machine.NextDeadline(notBefore)
}

// WallClockStepped is called by the simulator after a step of the node's wall clock alone.
func (n *node) WallClockStepped(by time.Duration) { n.machine.WallClockStepped(by) }
