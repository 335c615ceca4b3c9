package checker

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// Before a search, the time between the call and the return of each operation is narrowed to when it can have taken effect, given what
// others saw. This decides early what the search would find out late: that a write which one read could do with is the only one left for
// another.
//
// What needs a state has a source: the last operation that left the state before it. Three things follow.
//
//  1. A write that surely ended before the call is the source or came before it, and so did a read of another state. So the source took effect
//     after that was called.
//  2. If only one operation can be the source, it took effect before what needed its state returned.
//  3. If all that can be the source returned before the call, the state was held in between: nothing else took effect there.
//
// Narrower times rule out more sources, so this is repeated until nothing changes, or often enough.

// These bound the time it takes: how often it is repeated, for how many operations over all, and how many are looked at for each. What was
// found by then holds.
const (
	mostRounds   = 50
	mostNarrowed = 5_000_000
	mostLooks    = 500
)

// windows narrows one history after the other.
type windows struct {
	// items have the times that are known, and next those that follow from them.
	items, next []item
	// sources are the operations that leave each state, and after the states those that append each piece. They are in the order of
	// calls, and latest is the latest return of those so far.
	sources [][]int32
	latest  [][]time.Duration
	// makers are the pieces that make each state when they are appended.
	makers [][]int32
	// returned are the operations that must take effect, in the order of returns, and last the latest calls of those so far.
	returned []int32
	last     []latestCalls
	held     []hold
	changed  bool
}

// hold is a time in which the key kept a state.
type hold struct {
	from, to time.Duration
	state    keyState
}

// latestCalls are the latest calls of operations that left different things, the latest first. Two are enough: one of them did not leave a given state.
type latestCalls [2]struct {
	at    time.Duration
	left  keyState
	there bool
}

// changed stands for whatever a write, swap or append leaves.
const changed keyState = -1

// beforeAll is before every call.
const beforeAll = time.Duration(math.MinInt64)

// leaves says what there is after an operation: the state that it saw, or changed. It returns false where it tells nothing.
func leaves(e *effect) (keyState, bool) {
	switch e.kind {
	case sees:
		return e.from, true
	case writes, swaps, appends:
		return changed, true
	}
	return 0, false
}

// narrow returns the items with narrower times, in the order of calls, or false if no order explains them. The given ones stay as they are.
func (w *windows) narrow(items []item, start keyState, states int) ([]item, bool) {
	w.items = append(w.items[:0], items...)
	w.reset(states)
	for range min(mostRounds, 1+mostNarrowed/(len(items)+1)) {
		w.changed = false
		byCall(w.items)
		w.next = append(w.next[:0], w.items...)
		w.index(states)
		for i := range w.items {
			it := &w.items[i]
			if k := it.effect.kind; (k == sees || k == swaps) && !it.optional() && it.effect.from != unseen && !w.source(int32(i), start, states) {
				return nil, false
			}
		}
		if !w.hold() {
			return nil, false
		}
		w.items, w.next = w.next, w.items
		if !w.changed {
			break
		}
	}
	byCall(w.items)
	return w.items, true
}

// index notes who leaves which state.
func (w *windows) index(states int) {
	for i := range w.sources {
		w.sources[i], w.latest[i] = w.sources[i][:0], w.latest[i][:0]
	}
	w.returned, w.held = w.returned[:0], w.held[:0]
	for i := range w.items {
		it := &w.items[i]
		switch e := &it.effect; e.kind {
		case writes, swaps:
			w.add(int(e.to), int32(i))
		case appends:
			w.add(states+int(e.from), int32(i))
		}
		if !it.optional() {
			w.returned = append(w.returned, int32(i))
		}
	}
	slices.SortFunc(w.returned, func(a, b int32) int { return cmp.Compare(w.items[a].ret, w.items[b].ret) })
	w.last = append(w.last[:0], latestCalls{})
	for n, i := range w.returned {
		l := w.last[n]
		if left, ok := leaves(&w.items[i].effect); ok {
			l.add(w.items[i].call, left)
		}
		w.last = append(w.last, l)
	}
}

// reset makes room for so many states, and finds out which pieces make them.
func (w *windows) reset(states int) {
	w.makers = slices.Grow(w.makers[:0], states)[:states]
	for s := range w.makers {
		w.makers[s] = w.makers[s][:0]
	}
	w.sources, w.latest = slices.Grow(w.sources[:0], states)[:states], slices.Grow(w.latest[:0], states)[:states]
	for i := range w.items {
		e := &w.items[i].effect
		if e.kind != appends {
			continue
		}
		for len(w.sources) <= states+int(e.from) {
			w.sources, w.latest = append(w.sources, nil), append(w.latest, nil)
		}
		for _, g := range e.grows {
			if slices.Contains(w.makers[g.to], e.from) {
				break // the piece was here before
			}
			w.makers[g.to] = append(w.makers[g.to], e.from)
		}
	}
}

func (w *windows) add(s int, i int32) {
	latest := w.items[i].ret
	if n := len(w.latest[s]); n > 0 {
		latest = max(latest, w.latest[s][n-1])
	}
	w.sources[s], w.latest[s] = append(w.sources[s], i), append(w.latest[s], latest)
}

// add takes in a call.
func (l *latestCalls) add(at time.Duration, left keyState) {
	first, second := &l[0], &l[1]
	switch {
	case !first.there || at > first.at:
		if first.left != left {
			*second = *first
		}
		first.at, first.left, first.there = at, left, true
	case first.left != left && (!second.there || at > second.at):
		second.at, second.left, second.there = at, left, true
	}
}

// other is the latest call of an operation that returned before t and did more than see s.
func (w *windows) other(t time.Duration, s keyState) time.Duration {
	n, _ := slices.BinarySearchFunc(w.returned, t, func(i int32, t time.Duration) int { return cmp.Compare(w.items[i].ret, t) })
	for _, c := range w.last[n] {
		if c.there && c.left != s {
			return c.at
		}
	}
	return beforeAll
}

// source finds out what can have left the state that an operation needs. It returns false if nothing can.
func (w *windows) source(i int32, start keyState, states int) bool {
	it := &w.items[i]
	s := it.effect.from
	c := candidates{after: w.other(it.call, s), last: -1, latest: beforeAll}
	if s == start && c.after == beforeAll {
		c.found++
	}
	open := w.among(&c, i, int(s))
	for _, p := range w.makers[s] {
		open = open || w.among(&c, i, states+int(p))
	}
	switch {
	case open:
		return true
	case c.found == 0:
		return false
	case c.found == 1 && c.last >= 0:
		w.between(c.last, c.after, it.ret)
		w.between(i, w.items[c.last].call, it.ret)
		w.swap(&w.next[c.last].effect, s)
	}
	if c.last >= 0 && c.latest < it.call {
		w.held = append(w.held, hold{c.latest, it.call, s})
	}
	return true
}

// swap makes a swap of an append that surely made a state.
func (w *windows) swap(e *effect, made keyState) {
	if e.kind != appends {
		return
	}
	for _, g := range e.grows {
		if g.to == made {
			*e, w.changed = effect{kind: swaps, from: g.from, to: made}, true
			return
		}
	}
}

// candidates are the operations that can be the source of another.
type candidates struct {
	// after is a call that came before the source took effect.
	after time.Duration
	// found is how many there are, and last the one that returns last.
	found  int
	last   int32
	latest time.Duration
}

// among looks for candidates in a list of sources. It returns true once there are too many to tell anything.
func (w *windows) among(c *candidates, i int32, list int) bool {
	it := &w.items[i]
	sources, latest := w.sources[list], w.latest[list]
	n, _ := slices.BinarySearchFunc(sources, it.ret, func(i int32, t time.Duration) int {
		if w.items[i].call <= t {
			return -1
		}
		return 1
	})
	first := n - mostLooks
	for n--; n >= 0 && latest[n] >= c.after; n-- {
		if n < first {
			return true
		}
		from := &w.items[sources[n]]
		if sources[n] == i || from.ret < c.after {
			continue
		}
		if c.found++; c.last < 0 || from.ret > c.latest {
			c.last, c.latest = sources[n], from.ret
		}
		if c.found > 1 && c.latest >= it.call {
			return true
		}
	}
	return false
}

// between narrows the time of an operation.
func (w *windows) between(i int32, from, to time.Duration) {
	it := &w.next[i]
	if from > it.call {
		it.call, w.changed = from, true
	}
	if to < it.ret {
		it.ret, w.changed = to, true
	}
}

// hold keeps operations out of the times in which a state was held. It returns false if one has no other time.
func (w *windows) hold() bool {
	slices.SortFunc(w.held, func(a, b hold) int { return cmp.Compare(a.from, b.from) })
	apart := w.held[:0]
	for _, h := range w.held {
		if n := len(apart); n > 0 && h.from < apart[n-1].to {
			if h.state != apart[n-1].state {
				return false
			}
			apart[n-1].to = max(apart[n-1].to, h.to)
			continue
		}
		apart = append(apart, h)
	}
	w.held = apart
	for i := range w.items {
		it := &w.items[i]
		if it.effect.kind == seesNot {
			continue
		}
		if h, ok := w.holding(it.call, it); ok {
			w.between(int32(i), h.to, it.ret)
		}
		if h, ok := w.holding(it.ret, it); ok {
			w.between(int32(i), it.call, h.from)
		}
	}
	return !slices.ContainsFunc(w.next, func(it item) bool { return it.call > it.ret })
}

// holding returns the time around t in which another state was held than the operation sees.
func (w *windows) holding(t time.Duration, it *item) (hold, bool) {
	n, _ := slices.BinarySearchFunc(w.held, t, func(h hold, t time.Duration) int {
		if h.to <= t {
			return -1
		}
		return 1
	})
	if n == len(w.held) || w.held[n].from >= t || it.effect.kind == sees && it.effect.from == w.held[n].state {
		return hold{}, false
	}
	return w.held[n], true
}
