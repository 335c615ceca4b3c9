package timeline

import (
	"slices"
	"time"

	"raftsim/internal/model/operator"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// aim is the state of an await for the deadlines of one node.
type aim struct {
	// next is the deadline for which an event is scheduled, and counted the last one that was reached. 0 is none.
	next, counted time.Duration
}

// followDeadlines updates the awaits for a node's deadlines, which any event of the node may have moved.
func (t *timeline) followDeadlines(id raftdef.NodeID) {
	for _, e := range t.awaits.armed {
		if e.aims != nil && slices.Contains(e.nodes, id) {
			t.aimAtDeadline(e, id)
		}
	}
}

// aimAtDeadline schedules an await's event ahead of a node's next deadline. A deadline that is nearer than the await's
// lead time is skipped, which also leaves out the short sleeps of a language's runtime.
func (t *timeline) aimAtDeadline(e *entry, id raftdef.NodeID) {
	w, a, lead := t.p.World, &e.aims[id], e.Action.(script.Await).Before
	due, found := w.NextDeadline(id, max(w.Now()+lead, a.counted+1))
	if !found {
		a.next = 0
	}
	if !found || due == a.next {
		return
	}
	a.next = due
	// Without a lead time, the event still has to precede the timer, which is already in the queue.
	w.At(due-max(lead, time.Nanosecond), func() {
		if a.next != due || !w.Up(id) || w.Paused(id) || !slices.Contains(t.awaits.armed, e) {
			return
		}
		*a = aim{counted: due}
		if e.counts(id) {
			t.reach(e, operator.Occurrence{Event: script.EventDeadline}, id)
		} else {
			t.aimAtDeadline(e, id)
		}
	})
}
