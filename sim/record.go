package sim

import (
	"raftsim/internal/fault"
	"raftsim/raft/raftdef"
)

// This file attributes each change that a caller makes to an entry of the fault record. A timeline opens the entry
// itself, and makes its changes within [fault.Record.Apply]; that entry is then "acting". Any other change gets an
// entry of its own, whose origin says whether it is a fault of a user's Go code or a part of the baseline.

// Faults returns the record of the faults that have been injected into the simulation.
func (w *World) Faults() *fault.Record { return &w.faults }

// claim returns the fault to which a change belongs. Outside [fault.Record.Apply], it opens one that the event
// describes, and reports that it has.
func (w *World) claim(kind string, e *Event) (f *fault.Fault, opened bool) {
	f, origin := w.faults.Acting()
	if f != nil {
		return f, false
	}
	f = &fault.Fault{Origin: origin, Kind: kind}
	if origin != fault.Baseline {
		f.Text = e.what()
	}
	for _, id := range [...]raftdef.NodeID{e.From, e.Node} {
		if id != raftdef.None {
			f.Nodes = append(f.Nodes, id)
		}
	}
	return w.faults.Open(f), true
}

// recordOnce records an instantaneous change. An injector that has opened a fault counts the effect itself.
func (w *World) recordOnce(kind string, e *Event) {
	if f, opened := w.claim(kind, e); opened {
		f.Effects++
		w.faults.Close(f)
	}
}

// recordSetting records a setting that is made outside any fault, in place of the caller's previous one. faulty reports
// whether it is a fault. The caller must apply it, and then call [World.combine].
func recordSetting[T comparable](w *World, kind string, e *Event, current, next T, faulty bool) {
	f, origin := w.faults.Acting()
	switch {
	case f != nil:
		return
	case faulty && origin != fault.Baseline:
		f, _ = w.claim(kind, e)
		f.Effects++
	case origin == fault.Code: // it may undo a lasting setting of the timeline
		f = w.faults.Open(&fault.Fault{Origin: fault.Baseline, Kind: kind})
	default:
		w.faults.Replace(slotOf(kind, e), nil)
		return
	}
	fault.Set(&w.faults, slotOf(kind, e), f, current, next)
}

func slotOf(kind string, e *Event) fault.Slot {
	return fault.Slot{Kind: kind, Link: fault.Link{From: e.From, To: e.Node}}
}

// byCode reports whether the current change is made by a user's Go code.
func (w *World) byCode() bool {
	f, origin := w.faults.Acting()
	return f == nil && origin == fault.Code
}

// combine lets the owner of the other faults derive a setting that Go code has just changed.
func (w *World) combine(kind string, e *Event) {
	if w.byCode() && w.faults.OnSetting != nil {
		w.faults.OnSetting(slotOf(kind, e))
	}
}

// reject records a fault of Go code that has no node to act on, and returns false.
func (w *World) reject(kind string, id raftdef.NodeID) bool {
	if w.byCode() {
		reason := id.String() + " was not in a state to be affected"
		if w.node(id) == nil {
			reason = "it named no node, as Leader does while there is none"
		}
		w.faults.Add(&fault.Fault{Kind: kind, Text: "a " + kind + " is skipped", Futile: reason})
	}
	return false
}

// request returns the acting fault if it is a request, which the node's answer then completes.
func (w *World) request() *fault.Fault {
	if f, _ := w.faults.Acting(); f != nil && f.Request {
		return f
	}
	return nil
}

// reportPace reports a change that affects the node's timers.
func (n *node) reportPace(p fault.Pace) {
	p.Node = n.id
	fault.ReportPace(&n.world.faults, p)
}
