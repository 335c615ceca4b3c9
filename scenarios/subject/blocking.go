package subject

import (
	"errors"

	"raftsim/raft/raftdef"
)

// blocked reports whether a blocking host is waiting for a write.
func (n *node) blocked() bool { return n.stalled != nil }

// stall postpones the rest of a Ready until its write is durable. A core written for a blocking host may count its own
// vote and entries at once, because the host acts on neither before the write ends. The checks must not see them early
// either.
func (n *node) stall(o *Output) {
	n.stalled = o
	early := *o
	if o.Role == raftdef.Leader && o.Commit > n.synced {
		early.Commit = n.now.Commit
	}
	n.show(&early)
}

// resume finishes the Ready that stall postponed.
func (n *node) resume() error {
	o := n.stalled
	n.stalled = nil
	n.show(o)
	n.fresh(Anything)
	return n.deliver(o)
}

// electedEarly reports whether a blocked node has elected itself, as a sole voter does, and is still writing its vote.
func (n *node) electedEarly() bool {
	return n.blocked() && n.now.Role == raftdef.Leader && n.durable != n.hard
}

// gateInputs tells the simulator whether to hold back the node's messages, requests and timers.
func (n *node) gateInputs() {
	env, ok := n.env.(interface{ Block(bool) })
	if !ok {
		n.halt(errors.New("a blocking host only runs in the simulator"))
		return
	}
	env.Block(n.blocked())
}
