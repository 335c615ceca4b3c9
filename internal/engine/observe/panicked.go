package observe

import (
	"raftsim/internal/model/capability"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// LookAfterPanic updates the commit and applied indexes of a node whose panic has ended the run. A panic skips the
// observation after its event, although a check may have failed at an entry that the node applied in it. The indexes
// are only shown, and not checked.
func LookAfterPanic(w *Watch) {
	f := w.world.Failure()
	// The view of any other subject calls the user's code, which may still hold a lock.
	if f == nil || f.Kind != sim.FailurePanic || !w.Subject.Capabilities().Has(capability.StateMachine) {
		return
	}
	n := w.Node(f.Node)
	if n.View == nil {
		return
	}
	defer func() {
		if v := recover(); v != nil {
			w.Note("the state of %v cannot be read after its panic: %v", n.ID, v)
		}
	}()
	status, shown := n.Seen, n.shown
	n.View.Show(subject.Progress, &status, &shown)
	n.Seen.Commit, n.Seen.Applied = status.Commit, status.Applied
}
