package sim

import (
	"time"

	"raftsim/internal/fault"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// order is what a process is to be asked from outside, as an event of its own.
type order struct {
	kind      EventKind
	timer     TimerID
	timeouts  Timeouts
	successor raftdef.NodeID
	change    *Change
	epoch     uint32
	cause     EventID
	// request is the fault that awaits the process's answer, or nil.
	request *fault.Fault
	// around is the argument of [ForceTimer], or nil.
	around func(fire func())
}

// FireTimer forces a node's timer to fire at the current time, whether or not it is set. It returns false if the node
// is down or the timer ID is invalid.
func (w *World) FireTimer(id raftdef.NodeID, t TimerID) bool { return ForceTimer(w, id, t, nil) }

// ForceTimer is like [World.FireTimer], for a caller that observes the effect. When the node is able to handle the
// timer, around is called unless it is nil, and must call fire once.
func ForceTimer(w *World, id raftdef.NodeID, t TimerID, around func(fire func())) bool {
	if !w.Up(id) || t >= nodeenv.Timers {
		return w.reject("timeout", id)
	}
	w.recordOnce("timeout", &Event{Kind: EventTimer, Node: id, Timer: t, Forced: true})
	return w.order(id, order{kind: EventTimer, timer: t, around: around})
}

// SetTimeouts delivers new timeouts to a process at the current time. They do not survive a crash. It returns false if
// the node is down or not [Tunable].
func (w *World) SetTimeouts(id raftdef.NodeID, t Timeouts) bool {
	if !can[Tunable](w, id) {
		return w.reject(fault.Timeouts, id)
	}
	e := Event{Kind: EventTimeouts, Node: id, Timeouts: t}
	w.recordOnce(fault.Timeouts, &e)
	recordSetting(w, fault.Timeouts, &e, t, t, false)
	return w.order(id, order{kind: EventTimeouts, timeouts: t})
}

// Transfer asks a node's process to hand leadership to another, as an event at the current time. It returns false
// when the node is not up, its process is not [Transferable], or there is no such successor.
func (w *World) Transfer(id, to raftdef.NodeID) bool {
	if !can[Transferable](w, id) || w.node(to) == nil {
		return w.reject("transfer", min(id, to))
	}
	return w.order(id, order{kind: EventTransfer, successor: to})
}

// Reconfigure requests a membership change at the current time, and retains change. It returns false if the node is
// down or not [Reconfigurable].
func (w *World) Reconfigure(id raftdef.NodeID, change *Change) bool {
	if !can[Reconfigurable](w, id) {
		return false
	}
	return w.order(id, order{kind: EventReconfigure, change: change})
}

// Compact asks a node's process to take a snapshot, as an event at the current time. It returns false
// when the node is not up or its process is not [Compactable].
func (w *World) Compact(id raftdef.NodeID) bool {
	if !can[Compactable](w, id) {
		return w.reject("snapshot", id)
	}
	return w.order(id, order{kind: EventCompact})
}

// can says whether a node is up and its process takes such orders.
func can[T any](w *World, id raftdef.NodeID) bool {
	_, ok := w.Process(id).(T)
	return ok
}

func (w *World) order(id raftdef.NodeID, o order) bool {
	o.epoch, o.cause, o.request = w.node(id).epoch, w.cause, w.request()
	w.queue.push(w.now, queuedOrder.of(uint16(id), w.orders.put(o)))
	return true
}

// obey hands a process an order. What it says to it shows in what it does.
func (w *World) obey(e queued) {
	n := w.nodes[e.id()-1]
	if !n.admit(e, w.orders.at(e.ref()).epoch) {
		return
	}
	o := w.orders.remove(e.ref())
	if o.kind == EventTimer {
		n.StopTimer(o.timer)
		timer, cause := o.timer, o.cause
		fire := func() { w.fire(n, e.at, timer, cause, true) }
		if o.around == nil {
			fire()
		} else {
			o.around(fire)
		}
		return
	}
	w.beginOrder(e.at, n, &o)
	w.running = n.id
	switch o.kind {
	case EventTimeouts:
		n.process.(Tunable).SetTimeouts(o.timeouts)
		n.reportPace(fault.Pace{Change: fault.TimeoutsSet, Timeouts: o.timeouts})
	case EventTransfer:
		n.reportPace(fault.Pace{Change: fault.TransferRequested})
		err := n.process.(Transferable).TransferLeadership(o.successor)
		o.request.Answer(n.id, err)
		if err == nil {
			n.reportPace(fault.Pace{Change: fault.TransferAccepted, Peer: o.successor})
		}
	case EventReconfigure:
		err := n.process.(Reconfigurable).Reconfigure(o.change)
		o.request.Answer(n.id, err)
		if err != nil && w.hooks.Refused != nil {
			w.hooks.Refused(n.id, o.change, err)
		}
	case EventCompact:
		o.request.Answer(n.id, n.process.(Compactable).Compact())
	}
	w.after(n)
}

func (w *World) beginOrder(at time.Duration, n *node, o *order) {
	w.begin(at, word(o.kind, uint16(n.id), uint16(o.successor), 0), o.cause)
	if o.kind == EventReconfigure {
		for _, ids := range [...][]raftdef.NodeID{o.change.Join, o.change.Learn, o.change.Remove} {
			w.Mix(uint64(len(ids)))
			for _, id := range ids {
				w.Mix(uint64(id))
			}
		}
	}
	if w.hooks.Trace != nil {
		e := w.trace(o.kind, o.cause)
		e.Node, e.From, e.Timeouts, e.Change = n.id, o.successor, o.timeouts, o.change
		w.show()
	}
}
