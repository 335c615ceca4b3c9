package checker

import (
	"cmp"
	"math"
	"slices"
	"time"

	"raftsim/raft/kv"
)

// witnessed reports whether the order that the items carry is a linearization: it includes every completed write,
// agrees with the model, and respects real time. Gets that bypassed the log are inserted where they fit.
func (w *work) witnessed(items []item, value string) bool {
	cursor := newWitnessCursor(value)
	_, ok := w.followWitness(items, &cursor, forever)
	return ok
}

// witnessCursor is the state after a verified prefix of the order: the value, and the latest call in the prefix.
type witnessCursor struct {
	value    string
	lastCall time.Duration
}

func newWitnessCursor(value string) witnessCursor { return witnessCursor{value, math.MinInt64} }

// followWitness extends the verified prefix until it has every item that returned before now, or every item if now is
// forever. It returns the remaining items, and reports whether the order holds so far.
func (w *work) followWitness(items []item, c *witnessCursor, now time.Duration) (rest []item, ok bool) {
	w.order, w.active = slices.Grow(w.order[:0], len(items)), w.active[:0]
	for i := range items {
		switch it := &items[i]; {
		case it.order != 0:
			w.order = append(w.order, *it)
		case it.op.Unknown:
		case it.op.Op == kv.Get:
			w.active = append(w.active, it)
		default:
			return nil, false
		}
	}
	slices.SortStableFunc(w.order, func(a, b item) int { return cmp.Compare(a.order, b.order) })
	due := func(it *item) bool { return it.ret < now || now == forever }
	required := len(w.order)
	for required > 0 && !due(&w.order[required-1]) {
		required--
	}
	reads := newReads(w.active, w.order, w.returns)
	w.returns, reads.ordersClients = reads.returns, w.ordersClients()
	for i := 0; ; i++ {
		if c.lastCall, ok = reads.place(i, c.value, c.lastCall); !ok {
			return nil, false
		}
		if i >= required && !slices.ContainsFunc(reads.open, due) && !slices.ContainsFunc(reads.later, due) {
			rest = w.order[i:]
			for _, it := range slices.Concat(reads.open, reads.later) {
				rest = append(rest, *it)
			}
			return rest, true
		}
		if i == len(w.order) {
			return nil, false
		}
		it := &w.order[i]
		if it.op.Unknown && it.op.Op == kv.Append && len(c.value)+len(it.op.Value) > kv.MaxAppended {
			continue // the store rejected it, and the response was lost
		}
		c.lastCall = max(c.lastCall, it.call)
		if it.ret < c.lastCall || reads.due() < c.lastCall || reads.blocked(it, i+1) {
			return nil, false
		}
		if c.value, ok = it.op.apply(c.value); !ok {
			return nil, false
		}
	}
}

// reads are gets without a place in an order of the others. Each is put as early as it can be, which leaves the most room to those
// after it: where the value is what it saw, and whatever had returned when it was called has its place.
type reads struct {
	// later are those called after something that has no place yet had returned, in the order of calls; open are the others.
	later, open []*item
	order       []item
	// returns has for each place of the order when the first of those from there on returns.
	returns       []time.Duration
	ordersClients bool
}

// newReads takes the gets in call order, and reuses buffer for the returns.
func newReads(gets []*item, order []item, buffer []time.Duration) reads {
	r := reads{later: gets, order: order, returns: slices.Grow(buffer[:0], len(order)+1)[:len(order)+1]}
	r.returns[len(order)] = forever
	for i := len(order) - 1; i >= 0; i-- {
		r.returns[i] = min(order[i].ret, r.returns[i+1])
	}
	return r
}

// blocked reports whether an operation must follow one of its client's that is open, or in the order from place i on.
func (r *reads) blocked(it *item, i int) bool {
	if !r.ordersClients {
		return false
	}
	for ; i < len(r.order) && r.returns[i] == it.call; i++ {
		if r.order[i].tiedTo(it) {
			return true
		}
	}
	return slices.ContainsFunc(r.open, func(get *item) bool { return get.tiedTo(it) })
}

// place puts what fits before the i-th of the order, where the value is this one, and returns the latest call so far. It returns
// false if one of them had returned by then.
func (r *reads) place(i int, value string, lastCall time.Duration) (time.Duration, bool) {
	for len(r.open)+len(r.later) > 0 {
		r.admit(r.returns[i])
		k := slices.IndexFunc(r.open, func(it *item) bool { return it.op.Result.Value == value && !r.blocked(it, i) })
		if k < 0 {
			break
		}
		if lastCall = max(lastCall, r.open[k].call); r.open[k].ret < lastCall {
			return lastCall, false
		}
		r.open = slices.Delete(r.open, k, k+1)
	}
	return lastCall, true
}

// admit opens the gets before whose call nothing has returned that has no place, given when the first of the order does.
func (r *reads) admit(first time.Duration) {
	first = min(first, r.due())
	for len(r.later) > 0 && r.later[0].call <= first {
		first = min(first, r.later[0].ret)
		r.open = append(r.open, r.later[0])
		r.later = r.later[1:]
	}
}

// due is when the first of those that are open returns.
func (r *reads) due() time.Duration {
	first := forever
	for _, it := range r.open {
		first = min(first, it.ret)
	}
	return first
}
