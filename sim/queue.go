package sim

import (
	"math"
	"math/bits"
	"time"
)

// queued is an event to come: when, in which order among those of the same
// time, and what. It holds no pointer, so that the collector never looks at the
// queue, and whole words only, so that it travels in registers.
type queued struct {
	at   time.Duration
	seq  uint64
	what queuedWhat
}

// queuedWhat packs a kind, a node's or a client's id (16 bits), and a timer's ID or an index into the packets or
// the slab of its kind (32 bits).
type queuedWhat uint64

func (k queuedKind) of(id uint16, ref uint32) queuedWhat {
	return queuedWhat(k) | queuedWhat(id)<<16 | queuedWhat(ref)<<32
}

func (e queued) kind() queuedKind { return queuedKind(e.what) }
func (e queued) id() uint16       { return uint16(e.what >> 16) }
func (e queued) ref() uint32      { return uint32(e.what >> 32) }

// inFlight reports whether e is a packet that is still in the network. Those kinds come first.
func (e queued) inFlight() bool { return e.kind() < queuedArrived }

type queuedKind uint8

const (
	queuedMessage queuedKind = iota
	queuedRequest
	queuedAnswer
	// queuedOutside is a packet to or from an outside host; see [node.SendOutside].
	queuedOutside
	// queuedArrived is a message that waited for its paused node.
	queuedArrived
	queuedTimer
	queuedSync
	queuedWake
	queuedBoot
	queuedScript
	queuedOrder
	// queuedIdle ends the time for which a node is busy. It is not an event of its own.
	queuedIdle
	// queuedRetime calls [network.retime]. It is no event either.
	queuedRetime
)

const (
	// A slot is for events of the same 131 µs, 1<<slotBits nanoseconds, a row for 64 of them. The ring holds some 500 ms.
	slotBits = 17
	rowSlots = 64
	rows     = 64
	// longest is behind how many events of its slot another is put.
	longest = 16
)

// queue orders events by time, then by the order in which they were pushed. The zero value is empty.
//
// Those that come soon are in a ring of slots by their time, mostly one in each, so that hardly any are compared. What is too far off for
// the ring, and what is too much for it, waits in a heap.
type queue struct {
	// seq is that of the event pushed last, again that of the one that was pushed last by pushAgain.
	seq, again uint64

	// now is the row of the event that came up last, counted from time 0. Nothing in the ring is before it.
	now uint64
	// cells have the events in the ring; the first is none. free is the first that has none, 0 when all have.
	cells []cell
	free  uint16
	// far is a 4-ary heap.
	far  []queued
	ring [rows]row
}

// row is some slots in a row.
type row struct {
	// filled has a bit for each slot with an event in it.
	filled uint64
	// slot has the first cell of each, 0 for none.
	slot [rowSlots]uint16
}

// cell is an event in a slot. next is the cell of the one after it, 0 for none.
type cell struct {
	queued
	next uint16
}

func (a *queued) before(b *queued) bool {
	return a.at < b.at || a.at == b.at && a.seq < b.seq
}

// push adds an event and returns its seq, which no other event ever has.
func (q *queue) push(at time.Duration, what queuedWhat) uint64 {
	q.seq++
	q.place(at, q.seq, what)
	return q.seq
}

// firstSeq is where seqs begin in a world: those below are for what comes up again.
const firstSeq = 1 << 40

// pushAgain adds an event that has waited for its time to come: it comes before all others of that time that have not come up yet, but
// those that were added so before. It returns its seq.
func (q *queue) pushAgain(at time.Duration, what queuedWhat) uint64 {
	q.again++
	q.place(at, q.again, what)
	return q.again
}

// pushReleased is like pushAgain for a packet that a hold has kept. It comes after the events of pushAgain, which may
// be earlier packets of its link that wait at the node.
func (q *queue) pushReleased(at time.Duration, what queuedWhat) {
	q.again++
	q.place(at, firstSeq/2+q.again, what)
}

// reschedule gives every event a new time, which must not be in the past. Each keeps its seq.
func (q *queue) reschedule(when func(queued) time.Duration) {
	old := *q
	*q = queue{seq: old.seq, again: old.again, now: old.now}
	for e, ok := old.pop(math.MaxInt64); ok; e, ok = old.pop(math.MaxInt64) {
		q.place(when(e), e.seq, e.what)
	}
}

// place puts an event where it belongs.
func (q *queue) place(at time.Duration, seq uint64, what queuedWhat) {
	t := uint64(at) >> slotBits
	if t/rowSlots-q.now >= rows { // also when it is before now
		q.pushFar(queued{at, seq, what})
		return
	}
	if q.free == 0 {
		q.growAndPlace(at, seq, what)
		return
	}
	r := &q.ring[t/rowSlots%rows]
	slot := &r.slot[t%rowSlots]
	for steps := 0; *slot != 0; steps++ {
		c := &q.cells[*slot]
		if at < c.at || at == c.at && seq < c.seq {
			break
		}
		if steps == longest {
			q.pushFar(queued{at, seq, what})
			return
		}
		slot = &c.next
	}
	i := q.free
	c := &q.cells[i]
	q.free = c.next
	c.at, c.seq, c.what, c.next = at, seq, what, *slot
	*slot = i
	r.filled |= 1 << (t % rowSlots)
}

// growAndPlace adds a cell for an event, or uses the heap if no cell number is left. Like pushFar, it is not inlined,
// so that place keeps its values in registers.
//
//go:noinline
func (q *queue) growAndPlace(at time.Duration, seq uint64, what queuedWhat) {
	if q.cells == nil {
		q.cells = make([]cell, 1, 128)
	}
	if len(q.cells) > math.MaxUint16 {
		q.pushFar(queued{at, seq, what})
		return
	}
	q.free = uint16(len(q.cells))
	q.cells = append(q.cells, cell{})
	q.place(at, seq, what)
}

// next is when the first event is due, and false when there is none.
func (q *queue) next() (time.Duration, bool) {
	if e, ok := q.peek(); ok {
		return e.at, true
	}
	return math.MaxInt64, false
}

// peek returns the event that pop would take.
func (q *queue) peek() (e queued, ok bool) {
	if r := &q.ring[q.first()%rows]; r.filled != 0 {
		e, ok = q.cells[*r.first()].queued, true
	}
	if len(q.far) > 0 && (!ok || q.far[0].before(&e)) {
		return q.far[0], true
	}
	return e, ok
}

// first is the first row with an event in it, or one without when there is none in any.
func (q *queue) first() uint64 {
	now := q.now
	for q.ring[now%rows].filled == 0 && now < q.now+rows {
		now++
	}
	return now
}

// first is the first slot with an event in it.
func (r *row) first() *uint16 { return &r.slot[bits.TrailingZeros64(r.filled)%rowSlots] }

// pop takes the next event if it is due at or before limit.
func (q *queue) pop(limit time.Duration) (queued, bool) {
	now := q.first()
	r := &q.ring[now%rows]
	if r.filled == 0 {
		return q.popFar(limit)
	}
	slot := r.first()
	i := *slot
	c := &q.cells[i]
	if len(q.far) > 0 && q.far[0].before(&c.queued) {
		return q.popFar(limit)
	}
	if c.at > limit {
		return queued{}, false
	}
	q.now = now
	*slot = c.next
	if c.next == 0 {
		r.filled &= r.filled - 1
	}
	c.next = q.free
	q.free = i
	return c.queued, true
}

// popFar is pop for an event in far.
func (q *queue) popFar(limit time.Duration) (queued, bool) {
	if len(q.far) == 0 || q.far[0].at > limit {
		return queued{}, false
	}
	e := q.takeFar()
	q.now = max(q.now, uint64(e.at)>>slotBits/rowSlots) // an event may be due before those that have come up
	return e, true
}

// pushFar adds an event to the heap.
//
//go:noinline
func (q *queue) pushFar(e queued) {
	q.far = append(q.far, e)
	h := q.far
	i := len(h) - 1
	for i > 0 {
		p := (i - 1) / 4
		if !e.before(&h[p]) {
			break
		}
		h[i] = h[p]
		i = p
	}
	h[i] = e
}

func (q *queue) takeFar() queued {
	top := q.far[0]
	last := len(q.far) - 1
	e := q.far[last]
	q.far = q.far[:last]
	h := q.far
	if last == 0 {
		return top
	}
	i := 0
	for {
		c := 4*i + 1
		if c >= last {
			break
		}
		least := c
		for k := c + 1; k < min(c+4, last); k++ {
			if h[k].before(&h[least]) {
				least = k
			}
		}
		if !h[least].before(&e) {
			break
		}
		h[i] = h[least]
		i = least
	}
	h[i] = e
	return top
}
