package sim

import (
	"time"

	"raftsim/internal/fault"
	"raftsim/raft/raftdef"
)

// This file takes nodes down, pauses them, and brings them back.

// Crash simulates a power failure: the node loses its memory and a random part of its unsynced data. Messages in flight
// are unaffected, but are dropped if they arrive while it is down. It cancels a pending restart from [Disk].Crashes.
// It returns false if the node does not exist, or is already down with no such restart pending.
func (w *World) Crash(id raftdef.NodeID) bool {
	n := w.node(id)
	if n == nil || n.boots == 0 && n.state == down {
		return w.reject("crash", id)
	}
	f, _ := w.claim("crash", &Event{Kind: EventCrash, Node: id})
	crashed := w.crash(n)
	w.faults.Keep(f, id, fault.Down, crashed)
	return crashed
}

// crash is [World.Crash] for a crash that another fault causes.
func (w *World) crash(n *node) bool {
	returns := n.disk.restarts
	n.disk.restarts = false
	if !n.up() && n.state != scheduled {
		return returns
	}
	w.end(n, (*disk).crash)
	return true
}

// Restart schedules a boot of a stopped node at the current time, and ends the faults that keep it down. It
// returns false if the node is up, is already scheduled to boot, or does not exist.
func (w *World) Restart(id raftdef.NodeID) bool {
	if n := w.node(id); n != nil && !n.up() {
		w.faults.Restarted(id)
	}
	return w.Revive(id)
}

// Revive is like [World.Restart], as a supervisor would do it: if a fault keeps the node down, it returns false, and
// the node boots when the last such fault ends.
func (w *World) Revive(id raftdef.NodeID) bool {
	n := w.node(id)
	if n == nil || n.state != down || w.faults.Defer(id, fault.Down) {
		return false
	}
	n.disk.restarts = false
	w.scheduleBoot(n)
	return true
}

// Wipe erases the disk of a node, which crashes if it is up and is not restarted. It returns false if the node does not
// exist or has never booted.
func (w *World) Wipe(id raftdef.NodeID) bool {
	n := w.node(id)
	if n == nil || n.boots == 0 && n.state == down {
		return w.reject("wipe", id)
	}
	e := Event{Kind: EventWipe, Node: id}
	f, _ := w.claim("wipe", &e)
	w.crash(n)
	w.mark(e)
	w.counters.Wipes++
	n.wipes++
	n.gaveUp = nil
	n.disk.wipe()
	w.faults.Wiped(id)
	w.faults.Keep(f, id, fault.Down, true)
	return true
}

// Pause suspends a node, like a long VM pause. Its messages and timers are queued. A crash drops them and ends the
// pause. It returns false if the node is down or already paused.
func (w *World) Pause(id raftdef.NodeID) bool {
	n := w.node(id)
	if n == nil {
		return w.reject("pause", id)
	}
	if acting, _ := w.faults.Acting(); !n.up() && (acting == nil || !acting.Bounded) {
		return w.reject("pause", id) // only a pause with a planned end applies to a later boot
	}
	f, _ := w.claim("pause", &Event{Kind: EventPause, Node: id})
	pauses := n.up() && !n.is(paused)
	if pauses {
		w.pause(n)
	}
	w.faults.Keep(f, id, fault.Paused, pauses)
	return pauses
}

func (w *World) pause(n *node) {
	w.mark(Event{Kind: EventPause, Node: n.id})
	w.counters.Pauses++
	n.setSuspension(n.suspendedBy | paused)
}

// Resume ends a pause. Queued events are handled at the current time, in order, before new ones. It returns false if
// the node is not paused.
func (w *World) Resume(id raftdef.NodeID) bool {
	n := w.node(id)
	if n == nil || !n.is(paused) {
		return false
	}
	w.faults.Resumed(id)
	w.mark(Event{Kind: EventResume, Node: id})
	n.setSuspension(n.suspendedBy &^ paused)
	if p, ok := n.process.(interface{ ResumedAt(time.Duration) }); ok {
		p.ResumedAt(w.now)
	}
	w.requeueHeld(n)
	return true
}
