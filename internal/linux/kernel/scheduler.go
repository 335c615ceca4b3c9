//go:build linux && (amd64 || arm64)

package kernel

import (
	"container/heap"
	"time"

	"raftsim/internal/linux/tracer/inproc"
)

const (
	never = inproc.Never

	// quantum is how far ahead of the event loop a host may still execute calls. It saves an event per call.
	quantum = 100 * time.Microsecond
	// lookahead is how far ahead of the event loop a process may get through short waits that do not stop. The host
	// then waits for the event loop, so it reacts to input up to this much later, but never acts early. It covers a
	// wait of one millisecond, with which runtimes that poll in whole milliseconds end most timers.
	lookahead = 1500 * time.Microsecond
	// slowdownCalls is the number of calls without idle time after which each takes one CallCost longer. An endless loop
	// of calls then reaches the end of a scenario in bounded CPU time.
	slowdownCalls = 20_000
)

// later adds without overflow.
func later(t, d time.Duration) time.Duration {
	if d > never-max(t, 0) {
		return never
	}
	return t + d
}

type timer struct {
	at     time.Duration
	serial uint64
	index  int // in the heap, or -1
	fire   func()
	// loan is the serial number of the latest loan that included the timer.
	loan uint64
}

type timerHeap []*timer

func (q timerHeap) Len() int { return len(q) }

func (q timerHeap) Less(i, j int) bool {
	return q[i].at < q[j].at || q[i].at == q[j].at && q[i].serial < q[j].serial
}

func (q timerHeap) Swap(i, j int) {
	q[i], q[j] = q[j], q[i]
	q[i].index, q[j].index = i, j
}

func (q *timerHeap) Push(x any) { *q = append(*q, x.(*timer)) }

func (q *timerHeap) Pop() any {
	t := (*q)[len(*q)-1]
	*q, t.index = (*q)[:len(*q)-1], -1
	return t
}

func (q timerHeap) next() time.Duration {
	if len(q) == 0 {
		return never
	}
	return q[0].at
}

func (h *Host) at(when time.Duration, fire func()) *timer {
	if when == never {
		return nil
	}
	h.lastTimer++
	t := &timer{at: when, serial: h.lastTimer, index: len(h.timers), fire: fire}
	heap.Push(&h.timers, t)
	return t
}

func (h *Host) cancel(t *timer) {
	if t != nil && t.index >= 0 {
		heap.Remove(&h.timers, t.index)
	}
}

// enter starts a call from outside by reading the clock. The returned function requests the next Wake.
func (h *Host) enter() (leave func()) {
	if h.running || h.closed {
		return func() {}
	}
	h.running = true
	h.outer = max(h.outer, h.env.Now()-h.bootTime)
	h.idle += max(0, h.outer-h.now)
	h.now = max(h.now, h.outer)
	return h.leave
}

func (h *Host) leave() {
	h.running = false
	h.wakeReady()
	next := max(h.timers.next(), h.now)
	if len(h.runnable) > 0 {
		next = h.now
	}
	if next != never && next != h.requested && h.err == nil {
		h.requested = next
		h.env.SetTimer(later(h.bootTime, next))
	}
}

func (h *Host) run(event func()) {
	if h.closed || h.err != nil {
		return
	}
	defer h.enter()()
	event()
	for h.err == nil && h.now <= h.outer+quantum {
		if h.timers.next() <= h.now {
			t := h.timers[0]
			h.cancel(t)
			t.fire()
			continue
		}
		if h.wakeReady(); len(h.runnable) == 0 {
			h.busyCalls = 0
			return
		}
		if t := h.pick(); t.runnable {
			t.step()
		}
	}
}

// pick usually stays with the thread that ran last. The thread it returns may just have been stalled.
func (h *Host) pick() *thread {
	n := uint64(len(h.runnable))
	if t := h.current; t != nil && t.runnable && (n == 1 || h.env.Draw("thread switch", inproc.SwitchOneIn) != 1) {
		return t
	}
	h.current = h.runnable[0]
	if n > 1 {
		h.current = h.runnable[h.env.Draw("next thread", n)]
	}
	if oneIn := h.config.Stalls.oneIn(); oneIn > 0 && h.env.Draw("thread stall", oneIn) == 1 {
		h.current.stallAtRandom()
	}
	return h.current
}

// oneIn returns the average number of thread switches per stall, or 0 if there are no stalls.
func (s Stalls) oneIn() uint64 {
	if s.OneIn == 0 || s.Max <= 0 {
		return 0
	}
	return max(s.OneIn, 2)
}

func (t *thread) stallAtRandom() {
	h := t.host
	t.stall(1 + time.Duration(h.env.Draw("stall length", uint64(max(h.config.Stalls.Max, 1)))))
}

func (h *Host) wakeReady() {
	if !h.stirred {
		return
	}
	h.stirred = false
	for _, p := range h.processes {
		for _, t := range p.threads {
			if !t.runnable && (t.wait == nil || t.wait.over(t)) {
				t.setRunnable(true)
			}
		}
	}
}

func (t *thread) setRunnable(on bool) {
	h := t.host
	on = on && !t.gone && !t.stalled && !t.stopped
	if on && !t.runnable {
		h.runnable = append(h.runnable, t)
	} else if !on && t.runnable {
		h.runnable = without(h.runnable, t)
	}
	t.runnable = on
}

func (t *thread) stall(d time.Duration) {
	t.stalled = true
	t.setRunnable(false)
	t.host.at(later(t.host.now, d), func() {
		t.stalled = false
		t.setRunnable(true)
	})
}
