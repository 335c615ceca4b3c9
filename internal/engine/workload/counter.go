package workload

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

var (
	incrementRepeated = failure.Define(failure.Kind{
		Check: script.Linearizability, Code: "increment-repeated", About: failure.Read,
		Detail: "{node} returned {count} for {key}, but the increments that clients have sent add up to {limit}",
		Rule: "a request takes effect at most once, even if the server retries it after a change of leader or " +
			"replays its log over a snapshot",
	})
	incrementLost = failure.Define(failure.Kind{
		Check: script.Linearizability, Code: "increment-lost", About: failure.Read,
		Detail: "{node} returned {count} for {key}, which earlier reads and acknowledged increments had taken to {limit}",
		Rule:   "a read reflects every increment that was acknowledged before it",
	})
)

// loadCounters is the number of counters that a scenario's clients share. With few, each is read often.
const loadCounters = 2

// counter checks the linearizability of one counter as its operations end. Increments are interchangeable, which makes
// a search for their order slow, and also needless. The history is linearizable exactly if each read returns
//
//   - at most the number of increments that have started, less those that certainly had no effect; and
//   - at least the result of any earlier read, plus the increments that lie wholly between the two.
//
// The initial 0 counts as a read. Times that touch count as concurrent.
type counter struct {
	started uint64
	// bounds holds the reads that may decide the lower bound, in the order of their ends.
	bounds []bound
	// floor is the highest bound, reached at floorAt, and earlierFloor the highest before that instant.
	floor, earlierFloor uint64
	floorAt             time.Duration
}

// bound is the result of a read that ended at a time, plus the acknowledged increments that started later.
type bound struct {
	at    time.Duration
	value uint64
}

func newCounter() *counter { return &counter{bounds: []bound{{at: -1}}} }

// least returns the lowest result of a read that starts now.
func (c *counter) least(now time.Duration) uint64 {
	if now == c.floorAt {
		return c.earlierFloor
	}
	return c.floor
}

func (c *counter) raise(value uint64, now time.Duration) {
	c.earlierFloor, c.floorAt = c.least(now), now
	c.floor = max(c.floor, value)
}

// incremented records the acknowledgement of an increment.
func (c *counter) incremented(began, now time.Duration) {
	for i := range c.bounds {
		if b := &c.bounds[i]; b.at < began {
			b.value++
			c.raise(b.value, now)
		}
	}
	// An earlier bound grows whenever a later one does, so a later one matters only while it is higher.
	kept := c.bounds[:1]
	for _, b := range c.bounds[1:] {
		if b.value > kept[len(kept)-1].value {
			kept = append(kept, b)
		}
	}
	c.bounds = kept
}

// read records the result of a linearizable read.
func (c *counter) read(value uint64, now time.Duration) {
	if value > c.floor {
		c.bounds = append(c.bounds, bound{now, value})
		c.raise(value, now)
	}
}

func counterKey(number uint64) string {
	return capability.CounterPrefix + strconv.FormatUint(number+1, 10)
}

// useCounter directs some appends and reads to a counter, if the subject has counters. An increment stands in for every
// append of a subject without appends.
func (c *client) useCounter(q *kv.Request) {
	const readShare = 4
	w := c.w
	if !w.Supports(kv.Increment) || w.spec.Mix.Append == 0 {
		return
	}
	switch {
	case q.Op == kv.Append && (!w.Supports(kv.Append) || w.World.HostDraw(c.host, "increment", 2) == 0):
		q.Op = kv.Increment
	case q.Op != kv.Get || w.World.HostDraw(c.host, "read a counter", readShare) != 0:
		return
	}
	c.key %= loadCounters
	q.Key = counterKey(c.key)
}

// beginCounter takes an operation on a counter out of the history that is searched, and notes its start.
func (c *client) beginCounter() {
	w := c.w
	c.counter = nil
	if !capability.IsCounter(c.request.Key) {
		return
	}
	w.history.Discard(c.handle)
	if w.counters == nil {
		w.counters = map[uint64]*counter{}
	}
	if w.counters[c.key] == nil {
		w.counters[c.key], w.usedCounters = newCounter(), append(w.usedCounters, int(c.key))
	}
	c.counter = w.counters[c.key]
	c.least = c.counter.least(c.asked)
	if c.request.Op == kv.Increment {
		c.counter.started++
	}
}

// finishCounter checks or records an operation on a counter that has succeeded.
func (c *client) finishCounter(seen string) {
	w, now := c.w, c.w.World.Now()
	if c.request.Op == kv.Increment {
		if !w.Capabilities.WritesOnlyAccepted {
			c.counter.incremented(c.asked, now)
		}
		return
	}
	value, err := strconv.ParseUint(cmp.Or(seen, "0"), 10, 64)
	fields := failure.Fields{Node: c.target, Key: c.request.Key, Count: value, From: c.asked, To: now}
	switch {
	case err != nil:
		w.failRead(unwrittenValue, c.target, c.request.Key, seen)
	case value > c.counter.started:
		fields.Limit = c.counter.started
		w.Watch.Fail(incrementRepeated, fields)
	case w.mayBeStale(c.target, c.asked):
		w.counts.StaleReads++
	case value < c.least:
		fields.Limit = c.least
		w.Watch.Fail(incrementLost, fields)
	default:
		c.counter.read(value, now)
		w.countRead(value > 0)
	}
}

// Increment adds 1 to a counter, given by its number, at a node.
func (w *KeyValue) Increment(node raftdef.NodeID, counter int, timeout time.Duration) *Call {
	return w.call(probeTask{node: node, op: kv.Increment, key: uint64(counter), counter: true}, timeout)
}

// GetCounter reads a counter, given by its number, at a node. The value of an unused counter may be "".
func (w *KeyValue) GetCounter(node raftdef.NodeID, counter int, timeout time.Duration) *Call {
	return w.call(probeTask{node: node, op: kv.Get, key: uint64(counter), counter: true}, timeout)
}

// UsedCounters returns the numbers of the counters that any operation has named.
func (w *KeyValue) UsedCounters() []int { return slices.Sorted(slices.Values(w.usedCounters)) }
