package main

import "time"

type eventKind uint8

const (
	tickEvent eventKind = iota
	messageEvent
	proposeEvent
)

// event holds no pointers, so the GC does not scan the queue.
type event struct {
	at   time.Duration
	seq  uint64
	slot uint32 // index into cluster.inFlight
	node uint8
	kind eventKind
}

func (e *event) before(other *event) bool {
	return e.at < other.at || e.at == other.at && e.seq < other.seq
}

// queue is a binary min-heap. container/heap would allocate for every event and make the peer look slower than it is.
type queue struct {
	heap []event
	seq  uint64
}

func (q *queue) push(e event) {
	q.seq++
	e.seq = q.seq
	q.heap = append(q.heap, e)
	h := q.heap
	i := len(h) - 1
	for i > 0 {
		parent := (i - 1) / 2
		if !e.before(&h[parent]) {
			break
		}
		h[i] = h[parent]
		i = parent
	}
	h[i] = e
}

func (q *queue) pop() event {
	h := q.heap
	n := len(h) - 1
	top, last := h[0], h[n]
	q.heap = h[:n]
	i := 0
	for child := 1; child < n; child = 2*i + 1 {
		if child+1 < n && h[child+1].before(&h[child]) {
			child++
		}
		if !h[child].before(&last) {
			break
		}
		h[i] = h[child]
		i = child
	}
	h[i] = last
	return top
}
