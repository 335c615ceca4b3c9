package subject

import "raftsim/raft/raftdef"

// Retire models a host that shuts a node down once it has applied its own removal. Call it in Ready or Applied. The
// current Ready is completed. Until its next boot, the core then gets no ticks, messages or requests, and the node
// counts as a follower.
func (h *Host) Retire() {
	n := h.node
	n.core = retiredCore{n.core, n}
	n.can.Reader = nil
}

// retiredCore replaces the core of a node that was removed.
type retiredCore struct {
	stepper
	node *node
}

func (retiredCore) Tick()                     {}
func (retiredCore) Campaign() error           { return nil }
func (retiredCore) Propose([]byte) error      { return raftdef.ErrNotLeader }
func (retiredCore) step(envelope, bool) error { return nil }

func (r retiredCore) ready() *Output {
	o := r.output()
	o.Role, o.Leader = raftdef.Follower, 0
	r.node.show(o)
	return nil
}
