package checker

import (
	"cmp"
	"slices"
	"time"

	"raftsim/raft/kv"
)

// A packed history is too long to unpack at once, so it is checked in three stages:
//
//  1. One pass verifies the witness of every key, a window at a time. A correct simulated run ends here.
//  2. If the witness of a long key fails, an excerpt around the failure is checked. A violation in it is final.
//  3. The remaining keys are unpacked in batches and checked in full.

// longLimits bounds the number of operations that are unpacked at a time.
type longLimits struct {
	// window applies to all keys together in stage 1, and to an excerpt's context in stage 2.
	window int
	// batch applies to stage 3. A single key may exceed it.
	batch int
}

// keyStream is the state of stage 1 for one key.
type keyStream struct {
	name  string
	count int
	// pending are the operations that have no place in the verified order yet.
	pending []handled
	cursor  witnessCursor
	// failedAt is the handle at which the witness was found not to hold, or -1.
	failedAt int
}

// checkLong passes the outcome of each key without a valid witness to report, until that returns false.
func (w *work) checkLong(h *History, budget int, order orderFunc, limits longLimits, report func(Outcome) bool) {
	failed := w.streamWitness(h, order, limits.window)
	for len(failed) > 0 {
		if k := failed[0]; k.count > limits.batch {
			ops, since := excerpt(h, k.name, k.failedAt-2*limits.window, k.failedAt+limits.window)
			if out := w.checkCopies(h, k.name, ops, since, budget); out.Verdict == VerdictNotLinearizable {
				report(out)
				return
			}
		}
		batch := map[string][]handled{}
		n := 0
		for size := 0; n < len(failed) && (n == 0 || size+failed[n].count <= limits.batch); n++ {
			size += failed[n].count
			batch[failed[n].name] = make([]handled, 0, failed[n].count)
		}
		for handle, r := range h.records.kept() {
			if ops, ok := batch[r.Key]; ok {
				batch[r.Key] = append(ops, handled{r.Operation, handle, order(handle, r)})
			}
		}
		for _, k := range failed[:n] {
			if !report(w.checkCopies(h, k.name, batch[k.name], wholeKey, budget)) {
				return
			}
		}
		failed = failed[n:]
	}
}

// checkCopies checks the unpacked operations of one key.
func (w *work) checkCopies(h *History, key string, ops []handled, since time.Duration, budget int) Outcome {
	w.items = itemsOf(ops, w.items)
	out := w.key(w.items, h.initial, budget)
	out.Key, out.labels = key, h.notation()
	if out.Verdict == VerdictNotLinearizable {
		w.diagnose(&out, ops, h.initial, since, budget)
	}
	return out
}

// streamWitness returns the keys whose witness does not hold, sorted by name.
func (w *work) streamWitness(h *History, order orderFunc, window int) (failed []*keyStream) {
	streams := map[string]*keyStream{}
	var active []*keyStream
	flush := func(handle int, now time.Duration) {
		for _, k := range active {
			if !w.advance(k, now) {
				k.failedAt, k.pending = handle, nil
				failed = append(failed, k)
			}
		}
		active = slices.DeleteFunc(active, func(k *keyStream) bool { return len(k.pending) == 0 })
	}
	next := window
	for handle, r := range h.records.kept() {
		if handle >= next {
			flush(handle, r.Call)
			next = handle + window
		}
		k := streams[r.Key]
		if k == nil {
			k = &keyStream{name: r.Key, cursor: newWitnessCursor(h.initial), failedAt: -1}
			streams[r.Key] = k
		}
		k.count++
		if k.failedAt < 0 && r.deadline() <= k.cursor.lastCall { // it may precede an operation that is already placed
			k.failedAt, k.pending = handle, nil
			failed = append(failed, k)
		}
		if k.failedAt >= 0 {
			continue
		}
		if len(k.pending) == 0 {
			active = append(active, k)
		}
		k.pending = append(k.pending, handled{r.Operation, handle, order(handle, r)})
	}
	flush(h.records.count, forever)
	slices.SortFunc(failed, func(a, b *keyStream) int { return cmp.Compare(a.name, b.name) })
	return failed
}

// advance verifies the witness for the operations that returned before now, and reports whether it holds.
func (w *work) advance(k *keyStream, now time.Duration) bool {
	w.items = itemsOf(k.pending, w.items)
	rest, ok := w.followWitness(w.items, &k.cursor, now)
	k.pending = nil
	for _, it := range rest {
		k.pending = append(k.pending, handled{Operation: *it.op, handle: int(it.handle), order: it.order})
	}
	return ok
}

// excerpt returns the operations on a key from about one handle to another, and the time at which they start. The
// excerpt is linearizable if the key's history is.
//
// It starts with an anchor, a completed operation that determines the value, turned into a put. Writes that may fall
// on either side of the anchor, or of the end, get an unknown outcome; such reads are left out. The part of any
// linearization from the anchor to the end is then a linearization of the excerpt.
func excerpt(h *History, key string, from, to int) (ops []handled, since time.Duration) {
	anchor, end := handled{Operation: Operation{Call: wholeKey, Return: wholeKey}, handle: -1}, forever
	for handle, r := range h.records.kept() {
		if handle > to {
			end = r.Call
			break
		}
		if value, ok := r.leaves(); ok && handle < from && r.Key == key && !r.Unknown {
			anchor.Operation = Operation{Client: r.Client, Key: key, Op: kv.Put, Value: value, Call: r.Call, Return: r.Return}
			anchor.handle = handle
		}
	}
	for handle, r := range h.records.kept() {
		switch {
		case handle == anchor.handle:
			ops = append(ops, anchor)
		case r.Key != key || r.deadline() < anchor.Call || r.Call > end:
		case r.Call > anchor.Return && r.deadline() <= end:
			ops = append(ops, handled{Operation: r.Operation, handle: handle})
		case r.mayWrite():
			ops = append(ops, handled{Operation: r.unanswered(), handle: handle})
		}
	}
	return ops, anchor.Call
}
