package narrative

import "fmt"

// addBatch adds the other inputs of the batch that the failing event ends, since any of them may be the cause.
func addBatch(f *finder, v *Violation) {
	for i := v.at - 1; i >= 0 && f.Events[i].At == f.Events[v.at].At; i-- {
		switch e := &f.Events[i]; {
		case e.Batched && e.Node == f.Events[v.at].Node:
			v.endsBatch = true
			f.follow(i, itself)
		case f.Place(e.ID) == i: // other records are parts of an event
			return
		}
	}
}

// singleInput reports whether the failing event's own input has caused all of its effects.
func singleInput(v *Violation) bool { return !v.endsBatch }

// noteApplied notes that a running node's applied index has advanced by several entries in one event.
func noteApplied(f *finder, i int) {
	for _, t := range f.Nodes {
		if was, is := t.At(i-1), t.At(i); was.Up && is.Applied > was.Applied+1 {
			f.note(i, fmt.Sprintf("%v's applied index goes from %d to %d", t.ID, was.Applied, is.Applied))
		}
	}
}
