package sim

import (
	"raftsim/internal/fault"
	"raftsim/raft"
)

// This file attributes each change that a caller makes to an entry of the fault record.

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
	for _, id := range [...]raft.NodeID{e.From, e.Node} {
		if id != raft.None {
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

// recordSetting records a setting that is made outside any fault, and ends the one that it replaces. faulty reports
// whether it differs from the initial setting.
func (w *World) recordSetting(kind string, e *Event, faulty bool) {
	f, origin := w.faults.Acting()
	if f != nil {
		return
	}
	if faulty && origin != fault.Baseline {
		f, _ = w.claim(kind, e)
		f.Effects++
	}
	w.faults.Replace(fault.Slot{Kind: kind, Link: fault.Link{From: e.From, To: e.Node}}, f)
}

// request returns the acting fault if it is a request, which the node's answer then completes.
func (w *World) request() *fault.Fault {
	if f, _ := w.faults.Acting(); f != nil && f.Request {
		return f
	}
	return nil
}
