package sim

import (
	"fmt"
	"time"

	"raftsim/internal/fault"
	"raftsim/raft/raftdef"
)

// Timers configures a node's timer jitter, which is sampled each time a timer is set.
type Timers struct {
	// Late delays a timer, and Early advances it by at most half of its duration.
	Late, Early Range
}

// String formats the settings for traces.
func (t Timers) String() string {
	return fmt.Sprintf("late by %v..%v, early by %v..%v", t.Late.Min, t.Late.Max, t.Early.Min, t.Early.Max)
}

// SetTimers changes the jitter of timers that a node sets from now on. It returns false if the node does not exist.
func (w *World) SetTimers(id raftdef.NodeID, t Timers) bool {
	n := w.node(id)
	if n == nil {
		return w.reject(fault.Timers, id)
	}
	e := Event{Kind: EventTimers, Node: id, Timers: t}
	w.mark(e)
	recordSetting(w, fault.Timers, &e, t, t, t != Timers{})
	defer w.combine(fault.Timers, &e)
	for _, d := range [...]time.Duration{t.Late.Min, t.Late.Max, t.Early.Min, t.Early.Max} {
		w.Mix(uint64(d))
	}
	n.skews, n.skewed = t, t != Timers{}
	pace := fault.Pace{Change: fault.JitterEnds}
	if n.skewed {
		pace = fault.Pace{Change: fault.JitterStarts, By: max(t.Late.Min, t.Late.Max)}
	}
	n.reportPace(pace)
	return true
}

// skew is when a timer that is armed for a time of the node's clock fires.
func (n *node) skew(at time.Duration) time.Duration {
	now, late := n.Now(), n.drawTime("timer late", n.skews.Late)
	n.holdUp(late)
	at += late
	return at - min(n.drawTime("timer early", n.skews.Early), max(at-now, 0)/2)
}

func (n *node) drawTime(purpose string, r Range) time.Duration {
	least := max(r.Min, 0)
	if r.Max <= least {
		return least
	}
	return least + time.Duration(n.Draw(purpose, uint64(r.Max-least)+1))
}
