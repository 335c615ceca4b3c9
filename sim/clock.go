package sim

import (
	"fmt"
	"math"
	"math/bits"
	"time"

	"raftsim/internal/fault"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// Clock describes how a node's clock deviates from virtual time.
type Clock struct {
	// Drift is the rate error in parts per million: 100 gains 100 µs a second. Its magnitude must be below 1,000,000.
	Drift int64
	// Jump steps the clock forward, or back if negative.
	Jump time.Duration
	// Wall limits a forward jump to the wall clock, as a backward jump always is. It applies to programs and stepped
	// cores, whose timers are monotonic.
	Wall bool
}

// String formats the setting for traces.
func (c Clock) String() string {
	return fmt.Sprintf("set by %v, runs %+d ppm", c.Jump, c.Drift)
}

// clock turns the world's time into a node's and back. At the world's time since the node's was base.
type clock struct {
	// plain says that the node's time is the world's.
	plain       bool
	since, base time.Duration
	drift       int64
	// armed are the times, by the node's clock, that its timers were last armed for.
	armed [nodeenv.Timers]time.Duration
}

const million = 1_000_000

// read returns the node's time. It runs for every event, so it is small enough to inline, and seldom divides.
func (c *clock) read(now time.Duration) time.Duration {
	now -= c.since
	if c.drift != 0 {
		now = scaled(now, uint64(million+c.drift), million, false)
	}
	return c.base + now
}

// when returns the world's time at which the clock has reached a time of the node's.
func (c *clock) when(at time.Duration) time.Duration {
	if c.plain {
		return at
	}
	if at <= c.base {
		return c.since
	}
	if c.drift == 0 {
		return c.since + (at - c.base)
	}
	return c.since + scaled(at-c.base, million, uint64(million+c.drift), true)
}

// scaled is d*num/den, rounded down or up, for d of at least 0; what is too much for a clock is the most that it shows.
func scaled(d time.Duration, num, den uint64, up bool) time.Duration {
	hi, lo := bits.Mul64(uint64(max(d, 0)), num)
	if up {
		var carry uint64
		lo, carry = bits.Add64(lo, den-1, 0)
		hi += carry
	}
	const most = math.MaxInt64 / 4
	if hi >= den {
		return most
	}
	q, _ := bits.Div64(hi, lo, den)
	return time.Duration(min(q, most))
}

// monotonic is a process whose timers use a monotonic clock, and whose wall clock can step alone.
type monotonic interface {
	// WallClockStepped follows the step, even during a pause. Armed timers keep the time that they had left.
	WallClockStepped(by time.Duration)
}

// SetClock steps a node's clock and sets its drift, even if the node is down. Timers whose deadlines are skipped fire
// now, and a backward step delays timers. A program's monotonic timers and a stepped core's ticks follow only forward
// steps without Wall. It returns false if the node does not exist or the drift is out of range.
func (w *World) SetClock(id raftdef.NodeID, c Clock) bool {
	n := w.node(id)
	if n == nil || c.Drift <= -million || c.Drift >= million {
		return w.reject(fault.Clock, id)
	}
	p, ok := n.process.(monotonic)
	c.Wall = ok && (c.Jump < 0 || c.Jump > 0 && c.Wall)
	e := Event{Kind: EventClock, Node: id, Clock: c}
	w.mark(e)
	recordSetting(w, fault.Clock, &e, c, c, c.Drift != 0)
	defer w.combine(fault.Clock, &e)
	if c.Drift == 0 && c.Jump != 0 {
		w.recordOnce("clock", &e)
	}
	w.Mix(uint64(c.Drift))
	w.Mix(uint64(c.Jump))
	w.counters.ClockChanges++
	if !c.Wall {
		n.setClock(c, c.Jump)
		return true
	}
	n.setClock(c, 0)
	n.reportPace(fault.Pace{Change: fault.WallClockStepped, By: c.Jump})
	p.WallClockStepped(c.Jump)
	return true
}

// setClock applies a setting. step is the part of its jump that armed timers follow.
func (n *node) setClock(c Clock, step time.Duration) {
	n.reportPace(fault.Pace{Change: fault.ClockSet, By: step, Drift: c.Drift})
	w, k := n.world, &n.clock
	if k.plain {
		for t := range n.timers {
			k.armed[t] = n.timers[t].armed
		}
		k.plain = false
	}
	left, behind := n.left(n.heldUp), n.left(n.behind)+max(-step, 0)
	if c.Drift != k.drift || c.Jump != 0 { // a new base is rounded, which would move the timers
		k.base, k.since, k.drift = k.read(w.now)+c.Jump, w.now, c.Drift
	}
	n.holdUp(left)
	n.behind = w.now + scaled(behind, million, uint64(million+c.Drift), true)
	for t := range n.timers {
		if n.timers[t].armed != never {
			k.armed[t] += c.Jump - step
			w.arm(&n.timers[t], k.when(k.armed[t]), queuedTimer.of(uint16(n.id), uint32(t)))
		}
	}
}

// Clock returns a node's own time, 0 when there is no such node.
func (w *World) Clock(id raftdef.NodeID) time.Duration {
	if n := w.node(id); n != nil {
		return n.Now()
	}
	return 0
}
