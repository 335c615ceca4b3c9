package sim

import "io"

// This file extends Env for processes that are backed by real programs. Such a process reaches the methods through an
// interface assertion, so they are not part of the Env that other environments implement.

// Resource returns the state that the nodes' processes share outside the simulation, or nil. [World.Close] closes it.
func (w *World) Resource() io.Closer { return w.resource }

func (w *World) closeResource() {
	if w.resource == nil {
		return
	}
	if err := w.resource.Close(); err != nil {
		w.fail(Failure{Kind: FailureTestbed, Err: err})
	}
	w.resource = nil
}

// World returns the simulation that the node belongs to.
func (n *node) World() *World { return n.world }

// SetResource sets the value of [World.Resource].
func (n *node) SetResource(r io.Closer) { n.world.resource = r }

// Abort ends the simulation for a reason that says nothing about the correctness of the process, such as a limit of
// the simulator. The log becomes the failure's Stack.
func (n *node) Abort(err error, log string) {
	n.world.fail(Failure{Kind: FailureTestbed, Node: n.id, Err: err, Stack: log})
}

// Wipes returns how often the node's disk was erased.
func (n *node) Wipes() int { return n.wipes }
