package workload

import (
	"strings"
	"time"

	"raftsim/internal/model/capability"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// This file handles subjects whose answer to a write promises no commit. Such a write may take effect later or never,
// and a history of such writes alone would accept almost any read. So the client reads its write back. A linearizable
// read that returns the value shows that the write has taken effect, and the write ends then. Any other write keeps an
// unknown outcome. A client without reads has no history to check, and waits for the entry's commit instead.

const (
	// firstReadPause separates the first two reads. It doubles with each further one, up to half an election timeout.
	firstReadPause = 5 * time.Millisecond
	// maxReadsBack bounds the reads of a scenario's client. A [Call] reads for an election timeout.
	maxReadsBack = 6
)

// readBack is a write that has been answered, and whose effect the client is looking for.
type readBack struct {
	// result is that of the write, and read the latest request for its key.
	result kv.Result
	read   kv.Request
	// sent is when that request was sent, and deadline when the client stops looking.
	sent, deadline time.Duration
	reads          int
	waiting        bool
}

// answeredEarly reports whether a success leaves the outcome of the client's request open.
func (c *client) answeredEarly(result kv.Result) bool {
	op := c.request.Op
	return c.w.Capabilities.WritesOnlyAccepted && op != kv.Get && (op != kv.CAS || result.Swapped)
}

// beginReadBack follows an early answer. A delete and an increment leave no value by which a read could identify them.
func (c *client) beginReadBack(result kv.Result) {
	c.readBack = &readBack{result: result, deadline: c.w.World.Now() + c.w.spec.Timeout}
	if call := c.task.call; call != nil {
		c.readBack.deadline = c.asked + call.timeout
	}
	if c.request.Value == "" || c.stopped() {
		c.endReadBack(false)
		return
	}
	c.sendReadBack()
}

// awaitCommit stands in for a read. The tests of the rules rely on a write being committed when it succeeds.
func (c *client) awaitCommit() {
	c.readBack.reads++
	switch committed, known := c.w.Watch.WriteCommitted(c.request.Value); {
	case committed || !known:
		c.endReadBack(false)
	case c.outOfPatience():
		c.abandonReadBack()
	default:
		c.pauseReadBack()
	}
}

// outOfPatience reports whether the client has looked long enough for the effect of its write.
func (c *client) outOfPatience() bool {
	if c.task.call == nil {
		return c.readBack.reads >= maxReadsBack
	}
	return c.w.World.Now() > c.asked+c.w.Scenario.Cluster.ElectionTimeout.Max
}

func (c *client) pauseReadBack() {
	b, w := c.readBack, c.w
	pause := min(firstReadPause<<min(b.reads-1, 16), w.Scenario.Cluster.ElectionTimeout.Min/2)
	w.World.WakeAt(c.host, min(w.World.Now()+pause, b.deadline))
}

func (c *client) sendReadBack() {
	if !c.w.Capabilities.Has(capability.Reads) {
		c.awaitCommit()
		return
	}
	b := c.readBack
	c.seq++
	b.read = kv.Request{Session: c.session, Seq: c.seq, Op: kv.Get, Key: c.request.Key}
	b.sent, b.waiting = c.w.World.Now(), true
	b.reads++
	c.w.World.Request(c.host, c.target, &b.read)
	c.w.World.WakeAt(c.host, b.deadline)
}

// wakeReadBack follows a pause, or the deadline.
func (c *client) wakeReadBack() {
	if c.w.World.Now() < c.readBack.deadline {
		c.sendReadBack()
	} else {
		c.abandonReadBack()
	}
}

// abandonReadBack ends a write that has shown no effect. A [Call] has then failed, as if it had got no answer. Any
// other client has been served, but turns to another node, because a deposed leader would answer it forever.
func (c *client) abandonReadBack() {
	if c.task.call != nil {
		c.noteEnd()
		c.giveUp()
		return
	}
	c.endReadBack(false)
	if !c.busy {
		c.next()
	}
}

// answeredReadBack handles the response to the latest read.
func (c *client) answeredReadBack(from raftdef.NodeID, a *sim.Response) {
	b, w := c.readBack, c.w
	if !b.waiting {
		return
	}
	b.waiting = false
	served := a.Status == kv.OK
	switch {
	case served && containsValue(a.Result.Value, c.request.Value):
		c.endReadBack(!w.mayBeStale(from, b.sent))
	case served && c.overlaps(a.Result.Value), c.stopped():
		c.endReadBack(false)
	case c.outOfPatience() || !served && b.reads >= maxReadsBack:
		c.abandonReadBack()
	default:
		c.pauseReadBack()
	}
}

// overlaps reports whether a value is that of a write which was in progress during the client's own, and so may have
// overwritten it.
func (c *client) overlaps(value string) bool {
	for _, other := range c.w.clients {
		if other.busy && other.request.Key == c.request.Key && startsWithValue(value, other.request.Value) {
			return true
		}
	}
	ended, known := c.w.endedAt[valueName(value)]
	return known && ended > c.asked
}

// endReadBack ends a write as answered. confirmed states that a linearizable read has returned it.
func (c *client) endReadBack(confirmed bool) {
	result := c.readBack.result
	c.noteEnd()
	if !confirmed {
		c.w.history.Lost(c.handle)
	}
	if call := c.task.call; call != nil && c.w.Capabilities.Has(capability.Reads) {
		call.Unknown = !confirmed
	}
	c.finish(result)
}

func (c *client) noteEnd() {
	c.readBack = nil
	if c.request.Value == "" || !c.w.Capabilities.Has(capability.Reads) {
		return
	}
	if c.w.endedAt == nil {
		c.w.endedAt = map[string]time.Duration{}
	}
	c.w.endedAt[valueName(c.request.Value)] = c.w.World.Now()
}

// valueName returns the first written value in the contents of a key, without its padding.
func valueName(contents string) string {
	if end := strings.IndexAny(contents[min(1, len(contents)):], "c."); end >= 0 {
		return contents[:end+1]
	}
	return contents
}

func startsWithValue(contents, value string) bool {
	return value != "" && valueName(contents) == valueName(value)
}

// containsValue reports whether the contents of a key, which appends may have extended, include a written value.
func containsValue(contents, value string) bool {
	return strings.HasSuffix(contents, value) || strings.Contains(contents, value+"c")
}
