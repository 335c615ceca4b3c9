package main

import (
	"slices"
	"sync"
	"time"

	labrpc "LAB/labrpc"
)

// handlerWatch reports a handler of the service that keeps its clerk waiting after the node has applied the index of
// its entry. Until then, the lab allows it to wait for any time.
//
// It follows only the calls for which a clerk still waits. Once a clerk has retried, a correct server may forget the
// earlier handler.
type handlerWatch struct {
	clock *watchdog
	first sync.Once

	mu      sync.Mutex
	waiting []*handler
	// applied is the index of the latest entry that the service has received.
	applied int
}

// handler is a clerk's call to the server of its own node.
type handler struct {
	request, goroutine string
	// lingers delays the return from Start until the entry has been applied, as the scheduler may.
	lingers bool
	// index is 0 until Start has returned one. It is an upper bound unless the handler's own goroutine has called Start.
	index    int
	ownStart bool
	// decided is set once index has been applied, or skipped by a snapshot. since is the watchdog's time then.
	decided, skipped bool
	since            time.Duration
	// abandoned is set once the call has returned false.
	abandoned bool
}

// run calls serve as the body of a handler.
func (w *handlerWatch) run(h *handler, serve func()) {
	w.first.Do(func() { report("checked for handler-stuck") })
	w.mu.Lock()
	h.goroutine, w.waiting = goroutineID(), append(w.waiting, h)
	w.mu.Unlock()
	serve()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.waiting = slices.DeleteFunc(w.waiting, func(other *handler) bool { return other == h })
}

// abandon stops following a handler whose index is undecided, and reports whether it was.
func (w *handlerWatch) abandon(h *handler) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	h.abandoned = !h.decided
	return h.abandoned
}

// started runs in the caller of Start, once the Raft has released its lock.
func (w *handlerWatch) started(index int, leads bool) {
	const poll, polls = 10 * time.Millisecond, 25
	if !leads || !w.assign(index) {
		return
	}
	for i, applied := 0, false; i < polls && !applied; i++ {
		w.mu.Lock()
		applied = w.applied >= index
		w.mu.Unlock()
		time.Sleep(poll) // the last one lets the service act on the entry
	}
}

// assign gives an index to the handlers that may wait for it, and reports whether the caller is to linger.
func (w *handlerWatch) assign(index int) (lingers bool) {
	id := goroutineID()
	w.mu.Lock()
	defer w.mu.Unlock()
	byHandler := slices.ContainsFunc(w.waiting, func(h *handler) bool { return h.goroutine == id })
	for _, h := range w.waiting {
		if h.goroutine == id || !byHandler && !h.ownStart {
			h.index, h.ownStart = max(h.index, index), byHandler
			h.decided, h.skipped, h.since = h.index <= w.applied, false, w.clock.elapsed()
			lingers, h.lingers = lingers || h.lingers, false
		}
	}
	return lingers
}

// delivered follows each entry that the service has received. That entry shows that the node is connected.
func (w *handlerWatch) delivered(index int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.applied = index
	for _, h := range w.waiting {
		now := w.clock.elapsed()
		if !h.decided && 0 < h.index && h.index <= index {
			h.decided, h.skipped, h.since = true, h.index < index, now
		}
		if waited := now - h.since - tick; h.decided && !h.abandoned && waited >= handlerLimit {
			reportGoroutines(h.goroutine)
			report("handler %s waits %d ms after index %d, skipped %t",
				labrpc.MethodOf(h.request), waited.Milliseconds(), h.index, h.skipped)
		}
	}
}
