package generate

import (
	"time"

	"raftsim/internal/model/script"
)

// slowApply slows down some state machines for a while.
func (w *world) slowApply(d dice) {
	cost := one(d, span(0, 20*time.Millisecond), span(20*time.Millisecond, 100*time.Millisecond), span(0, time.Second))
	w.add(d.window(w.s.Duration, 2*time.Second), script.SetApply{Time: cost}, w.some(d))
}

// longTail delays a few messages by up to several election timeouts.
func (w *world) longTail(d dice) {
	tail := script.Tail{
		Share: percent(one(d, 2, 10, 30)),
		Delay: span(10*time.Millisecond, one(d, 100*time.Millisecond, 300*time.Millisecond, time.Second)),
	}
	w.add(d.window(w.s.Duration, 2*time.Second), script.SetNetwork{Change: script.NetworkChange{Tail: &tail}}, w.some(d))
}

// distantRegion slows down the links from some nodes to the others, and usually the way back as well.
func (w *world) distantRegion(d dice) {
	n := w.s.Cluster.Nodes
	if n < 2 {
		return
	}
	nodes, first := make([]script.Selector, n), d.below(n)
	for i := range nodes {
		nodes[i] = named((first+i)%n + 1)
	}
	size := d.between(1, n-1)
	near, far := list(nodes[:size]...), list(nodes[size:]...)
	least := d.time(20*time.Millisecond, 200*time.Millisecond)
	latency := span(least, least+least/10)
	change, window := script.NetworkChange{Latency: &latency}, d.window(w.s.Duration, 3*time.Second)
	w.add(window, script.SetNetwork{Change: change, From: &near, To: &far})
	if d.chance(60) {
		w.add(window, script.SetNetwork{Change: change, From: &far, To: &near})
	}
}
