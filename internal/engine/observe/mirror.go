package observe

import (
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Mirror receives what an observer of the network would see of a run. The tests of the wire checks use it to present
// the messages of a known Raft as if they had been decoded. Its methods must not retain a message.
type Mirror interface {
	Sent(from, to raftdef.NodeID, m sim.Message)
	Received(to, from raftdef.NodeID, m sim.Message)
	// Stopped is called when a node crashes or halts, and Erased when its disk is wiped or rolled back.
	Stopped(id raftdef.NodeID)
	Erased(id raftdef.NodeID)
	// MembersChanging is called before each request for a membership change.
	MembersChanging()
}

// AddMirror adds a mirror beside those that a run has.
func AddMirror(w *Watch, m Mirror) (remove func()) {
	all, ok := w.Mirror.(*mirrors)
	if !ok {
		all = &mirrors{}
		if w.Mirror != nil {
			all.add(w.Mirror)
		}
		w.Mirror = all
	}
	return all.add(m)
}

// mirrors passes each call on to several mirrors.
type mirrors struct{ listeners[Mirror] }

func (all *mirrors) Sent(from, to raftdef.NodeID, m sim.Message) {
	for _, one := range all.listeners {
		(*one).Sent(from, to, m)
	}
}

func (all *mirrors) Received(to, from raftdef.NodeID, m sim.Message) {
	for _, one := range all.listeners {
		(*one).Received(to, from, m)
	}
}

func (all *mirrors) Stopped(id raftdef.NodeID) {
	for _, one := range all.listeners {
		(*one).Stopped(id)
	}
}

func (all *mirrors) Erased(id raftdef.NodeID) {
	for _, one := range all.listeners {
		(*one).Erased(id)
	}
}

func (all *mirrors) MembersChanging() {
	for _, one := range all.listeners {
		(*one).MembersChanging()
	}
}

func (all *mirrors) ChangeRequested(id raftdef.NodeID, votes bool) {
	for _, one := range all.listeners {
		if o, ok := (*one).(ChangeObserver); ok {
			o.ChangeRequested(id, votes)
		} else {
			(*one).MembersChanging()
		}
	}
}

func (all *mirrors) ChangeCommitted(id raftdef.NodeID, votes bool, by raftdef.NodeID) {
	for _, one := range all.listeners {
		if o, ok := (*one).(ChangeObserver); ok {
			o.ChangeCommitted(id, votes, by)
		}
	}
}
