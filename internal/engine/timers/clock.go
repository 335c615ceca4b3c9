package timers

import (
	"slices"
	"time"

	"raftsim/internal/fault"
	"raftsim/raft/raftdef"
)

// clock measures a node's own time. Stamps hold virtual time, which is cheaper to take.
type clock struct {
	// rates lists the changes of the drift. Jumps are left out, so the readings never decrease.
	rates []rate
	// waits lists the latest periods in which the node could not run, by its own time. The last may be open.
	waits []wait
	// paused and busy are the reasons for an open wait; see [fault.Waits] and [fault.Busy].
	paused, busy bool
	// resumes is the reading up to which a fault has made timers unpredictable. jitter is set while that lasts.
	resumes time.Duration
	jitter  bool
	// retimed is like resumes, but leaves out the steps forward, which only make the running timers fire sooner.
	retimed time.Duration
	// delay is the most that the current jitter adds to a timer.
	delay time.Duration
	// stalledUntil is the virtual time at which the latest slow sync or other stall ends. It may outlast its fault.
	stalledUntil time.Duration
	// wallStep is the latest step of the wall clock alone, and wallSetAt its virtual time.
	wallStep, wallSetAt time.Duration
}

type rate struct {
	since, reading time.Duration
	drift          int64
}

type wait struct{ from, to time.Duration }

const (
	million  = 1_000_000
	maxWaits = 2048
)

// read returns the node's time at a virtual time.
func (c *clock) read(at time.Duration) time.Duration {
	for _, r := range slices.Backward(c.rates) {
		if d, pace := at-r.since, time.Duration(million+r.drift); d >= 0 {
			if r.drift == 0 {
				return r.reading + d
			}
			return r.reading + d/million*pace + d%million*pace/million
		}
	}
	return at
}

// after returns the virtual time at which the clock has advanced by d since a virtual time.
func (c *clock) after(since, d time.Duration) time.Duration {
	reading := c.read(since) + d
	for _, r := range slices.Backward(c.rates) {
		if left, pace := reading-r.reading, time.Duration(million+r.drift); left >= 0 {
			return r.since + left/pace*million + left%pace*million/pace
		}
	}
	return reading
}

// atLeast returns a virtual duration in which the clock advances by d at most. No clock runs twice as fast.
func (c *clock) atLeast(d time.Duration) time.Duration {
	if len(c.rates) == 0 {
		return d
	}
	return d / 2
}

// awake returns the first virtual time, from a given one on, at which the node is not in a wait that has ended.
func (c *clock) awake(at time.Duration) time.Duration {
	from := c.read(at)
	to := from
	for _, w := range c.waits {
		if w.from <= to && to < w.to && w.to != raftdef.Never {
			to = w.to
		}
	}
	return c.after(at, to-from)
}

// setWaiting opens or closes a wait at a virtual time, which may have passed.
func (c *clock) setWaiting(at time.Duration) {
	last, waiting, reading := len(c.waits)-1, c.paused || c.busy, c.read(at)
	switch open := last >= 0 && c.waits[last].to == raftdef.Never; {
	case open && !waiting:
		c.waits[last].to = reading
	case !open && waiting:
		if last >= 0 {
			reading = max(reading, c.waits[last].to)
		}
		if last == maxWaits { // the older half merges into one wait
			c.waits[maxWaits/2].from = c.waits[0].from
			c.waits = slices.Delete(c.waits, 0, maxWaits/2)
		}
		c.waits = append(c.waits, wait{reading, raftdef.Never})
	}
}

// Elapsed returns the node's own time since a virtual time. certain is false if a fault may have made a timer fire
// early since then.
func (n *Node) Elapsed(since time.Duration) (elapsed time.Duration, certain bool) {
	c := &n.clock
	from := c.read(since)
	return c.read(n.m.world.Now()) - from, !c.jitter && from > c.resumes
}

// ran returns the part of the node's own time since a virtual time in which its timers were free to fire.
func (n *Node) ran(since time.Duration) time.Duration {
	c := &n.clock
	from, now := max(c.read(since), c.resumes), c.read(n.m.world.Now())
	if c.jitter || from >= now {
		return 0
	}
	ran := now - from
	for _, w := range slices.Backward(c.waits) {
		if w.to <= from {
			break
		}
		ran -= min(w.to, now) - max(w.from, from)
	}
	return ran
}

// Pace handles a change in the way that time passes for the node.
func (n *Node) Pace(p fault.Pace) {
	c, now := &n.clock, n.m.world.Now()
	switch p.Change {
	case fault.Waits, fault.Runs:
		c.paused = p.Change == fault.Waits
		c.setWaiting(now)
	case fault.Busy, fault.Idle:
		n.noteLongSyncs()
		c.busy = p.Change == fault.Busy
		c.setWaiting(now - p.By)
	case fault.WallClockStepped:
		c.wallStep, c.wallSetAt = p.By, now
	case fault.ClockSet:
		c.rates = append(c.rates, rate{now, c.read(now), p.Drift})
		n.setFastPaths()
		switch {
		case p.By > 0:
			n.steps++
			n.forgetTimers()
		case p.By < 0:
			// The simulator itself delays the timers of a process with only one clock. The step prolongs a running lease
			// too, and a timer that fires during the lease starts again.
			n.suspend(-p.By + n.settings.Lease)
		}
	case fault.JitterStarts, fault.JitterEnds:
		if c.jitter { // a timer keeps the jitter with which it was set
			n.suspend(c.delay + n.limits.longest)
		}
		c.jitter, c.delay = p.Change == fault.JitterStarts, p.By
		n.m.suspended = n.m.suspended || c.jitter
	case fault.TimerForced, fault.TimeoutsSet:
		n.suspend(0)
		n.forced = p.Change == fault.TimerForced
	case fault.Stalls:
		c.stalledUntil = max(c.stalledUntil, now+p.By)
	case fault.TransferRequested:
		n.transfer.requested = n.m.world.Event()
	case fault.TransferAccepted:
		n.beginTransfer(p.Peer)
	}
}

// noteLongSyncs reports an exemption if a program has been syncing for long enough to hide a late timer.
func (n *Node) noteLongSyncs() {
	if c := &n.clock; c.busy && !c.paused && c.read(n.m.world.Now())-c.waits[len(c.waits)-1].from > n.limits.silence {
		n.m.suspended = true
	}
}

// suspend forgets the running timers, and ignores those that start within a time.
func (n *Node) suspend(length time.Duration) {
	n.forgetTimers()
	n.clock.resumes += length
	n.clock.retimed = n.clock.resumes
}

func (n *Node) forgetTimers() {
	now := n.m.world.Now()
	n.clock.resumes = max(n.clock.resumes, n.clock.read(now))
	n.ripe, n.following, n.m.suspended = now, raftdef.None, true
}
