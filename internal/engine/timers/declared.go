package timers

import (
	"time"

	"raftsim/raft/raftdef"
)

// This file follows the ranges that a variant of Raft declares for its timers. A running timer may keep the range in
// which it was set, so each limit covers all ranges since the timer's last certain restart.

// resting replaces [raftdef.Never]. It outlasts any run, and its multiples do not overflow.
const resting = 10_000 * time.Hour

type ranges struct {
	// base holds the configured settings, and current the latest declaration, or zero before the first.
	base    Settings
	current raftdef.Timeouts
	// changed is the event in which the range of the election timer last changed.
	changed uint64
	// running covers the ranges in which the running timers may have been set.
	running raftdef.Timeouts
	// shorter is the longest heartbeat interval since shortenedAt, when it fell below that of running, or 0.
	shorter, shortenedAt time.Duration
	// least and most hold the extremes of the configured and all declared values, apart from rests. Leases, transfers
	// and quorum checks may go by either.
	least, most raftdef.Timeouts
}

// ShortestTimeout returns the shortest election timeout that the node has declared, if that is below a configured one.
func (n *Node) ShortestTimeout(configured time.Duration) time.Duration {
	if n.ranges == nil {
		return configured
	}
	return min(configured, n.ranges.least.ElectionMin)
}

// followRanges is called after every event on a node whose variant declares its timers.
func (n *Node) followRanges() {
	r := n.ranges
	t := r.base.Declared()
	t.ElectionMax, t.Heartbeat = min(t.ElectionMax, resting), min(t.Heartbeat, resting)
	if t.ElectionMax == resting {
		t.ElectionMin = min(t.ElectionMin, r.most.ElectionMin)
	}
	if r.current == (raftdef.Timeouts{}) {
		r.current, r.running = t, t
	}
	r.noteExtremes(t)
	n.followElection(t)
	n.followHeartbeat(t.Heartbeat)
	r.current = t
	n.applyRanges()
}

func (r *ranges) noteExtremes(t raftdef.Timeouts) {
	r.least.ElectionMin, r.least.Heartbeat = min(r.least.ElectionMin, t.ElectionMin), min(r.least.Heartbeat, t.Heartbeat)
	if t.ElectionMax != resting {
		r.most.ElectionMin = max(r.most.ElectionMin, t.ElectionMin)
		r.most.ElectionMax = max(r.most.ElectionMax, t.ElectionMax)
	}
	if t.Heartbeat != resting {
		r.most.Heartbeat = max(r.most.Heartbeat, t.Heartbeat)
	}
}

func (n *Node) followElection(t raftdef.Timeouts) {
	r := n.ranges
	if t.ElectionMin != r.current.ElectionMin || t.ElectionMax != r.current.ElectionMax {
		r.changed, n.streak = uint64(n.m.world.Event()), streak{}
		if n.restarted().Event != r.changed { // a node may start the new range with a new timer
			n.mayRestart(n.stamp(NewRange, raftdef.None))
			n.lease.renewed, n.lease.unanswered = n.may, leaseRequest{}
		}
	}
	if r.current.ElectionMax == resting {
		r.running.ElectionMax = t.ElectionMax
	}
	if n.must.Event >= r.changed {
		r.running.ElectionMin, r.running.ElectionMax = t.ElectionMin, t.ElectionMax
	}
	r.running.ElectionMin = min(r.running.ElectionMin, t.ElectionMin)
	r.running.ElectionMax = max(r.running.ElectionMax, t.ElectionMax)
}

// followHeartbeat applies a shorter interval once a heartbeat of the longer one was due.
func (n *Node) followHeartbeat(interval time.Duration) {
	switch r := n.ranges; {
	case interval >= r.running.Heartbeat || n.role != raftdef.Leader:
		r.running.Heartbeat, r.shorter = interval, 0
	case r.running.Heartbeat == resting:
		r.running.Heartbeat = interval
		n.beginTenure(n.stamp(NewRange, raftdef.None))
	case r.shorter == 0:
		r.shorter, r.shortenedAt = interval, n.m.world.Now()
	case n.ran(r.shortenedAt) > n.limits.silence:
		r.running.Heartbeat, r.shorter = max(r.shorter, interval), 0
	default:
		r.shorter = max(r.shorter, interval)
	}
}

func (n *Node) applyRanges() {
	r := n.ranges
	s, least, most := r.base, r.base, r.base
	s.Timeouts, least.Timeouts, most.Timeouts = r.running, r.least, r.most
	if n.role == raftdef.Leader { // it has no election timer, and the range bounds its transfers and quorum checks
		s.ElectionMin, s.ElectionMax = least.ElectionMin, most.ElectionMax
	}
	s.StepDown += 2*(most.ElectionMax-r.base.ElectionMax) + max(most.Heartbeat, s.Heartbeat) - r.base.Heartbeat
	n.settings, n.limits = s, n.limitsOf(s)
	n.limits.minLease, n.limits.maxLease = n.limitsOf(least).minLease, n.limitsOf(most).maxLease
	n.limits.fastestBeat = least.Heartbeat
	if s.ElectionMax == resting {
		n.limits.maxLease = resting
	}
	n.setFastPaths()
}

// sweepPeriod returns how often the node's timers need a [Monitor.Sweep].
func (n *Node) sweepPeriod() time.Duration {
	if n.ranges != nil {
		return 2 * n.ranges.base.ElectionMax
	}
	return 2 * n.settings.ElectionMax
}
