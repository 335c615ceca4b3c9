package rules

import (
	"slices"
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/fault"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/operator"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// This file lets a candidate win between the expiry of its election timer and the critical section that handles it. A
// thread that still takes its node for a candidate then raises the term of a leader.

const voteDuringTimeout = "vote(s) that arrived while a timeout awaited a lock"

// maxTimerLocks bounds the places that are tried. The first ones precede the change of the term.
const maxTimerLocks = 3

// votesDuringTimeout needs a harness, because only then do all locks belong to the Raft or its service.
func votesDuringTimeout(d *situation.Tester) {
	if !d.Subject.Capabilities().Has(capability.Harnessed|capability.ThreadStalls) || !d.Allows(subject.FaultPause) {
		return
	}
	locks := findTimerLocks(d)
	for _, lock := range locks[:min(len(locks), maxTimerLocks)] {
		winDuringStall(d, lock)
	}
}

// loneCandidate opens an election, and returns it with the former leader. v is nil if that fails.
func loneCandidate(d *situation.Tester) (v *situation.Election, old raftdef.NodeID) {
	old = d.Settle()
	v = situation.OpenSuccession(d, old, 1)
	if v != nil {
		v.Depose(d, old)
	}
	return v, old
}

// findTimerLocks returns the places at which a candidate acquires a mutex just before its next campaign, and not while
// it waits. A timer that is polled under the lock has none.
func findTimerLocks(d *situation.Tester) (locks []operator.Lock) {
	v, _ := loneCandidate(d)
	if v == nil {
		return nil
	}
	candidate, first := v.Candidates[0], map[operator.Lock]time.Duration{}
	d.IsolateAll()
	d.WatchLocks(candidate, func(lock operator.Lock) time.Duration {
		if lock.Window == "" && !slices.Contains(locks, lock) {
			locks, first[lock] = append(locks, lock), d.World().Now()
		}
		return 0
	})
	defer d.WatchLocks(candidate, nil)
	d.Pace(driver.EvenClock, candidate)
	next := d.Await(d.Trace().Mark(), d.Timeouts(2), func(e *trace.Event) bool {
		return e.SentBy(candidate, wire.PreVote) || e.SentBy(candidate, wire.Vote) && e.Term > v.Term
	})
	// The request may leave more than a moment after the timer has fired.
	return slices.DeleteFunc(locks, func(lock operator.Lock) bool {
		return next == nil || d.World().Now()-first[lock] > d.Moment()+d.Heartbeats(1)/2
	})
}

// candidateWithVotes opens an election whose deciding votes are held, or returns nil. A voter may answer too late, so
// it tries again: the situation counts at any lock, but only one of them may have the bug.
func candidateWithVotes(d *situation.Tester) *situation.Election {
	const tries = 6
	for range tries {
		v, old := loneCandidate(d)
		if v == nil {
			return nil
		}
		voters := collectVotes(d, v, v.Term, old)
		if voters != nil {
			return v
		}
	}
	return nil
}

// winDuringStall holds a candidate's votes until a thread stalls at a lock. No request of a later term gets through.
func winDuringStall(d *situation.Tester, lock operator.Lock) {
	v := candidateWithVotes(d)
	if v == nil {
		return
	}
	candidate, length, stalled := v.Candidates[0], d.Heartbeats(1), false
	d.IsolateAll()
	d.WatchLocks(candidate, func(at operator.Lock) time.Duration {
		if stalled || at != lock {
			return 0
		}
		stalled = true
		d.BeginStall(candidate, fault.ThreadStall, fault.Stall{Function: lock.Function}, length)
		return length
	})
	d.Pace(driver.EvenClock, candidate)
	d.Until(d.Timeouts(2), func() bool { return stalled })
	d.WatchLocks(candidate, nil)
	if !stalled {
		return
	}
	from := d.Trace().Mark()
	d.Only(v.Background, votesUpTo(candidate, v.Term))
	vote := d.Await(from, d.Moment(), func(e *trace.Event) bool { return e.Delivered && e.Grants() })
	d.Wait(length + d.Heartbeats(2))
	if vote != nil {
		wrong := *vote
		wrong.Node.Term = v.Term + 1
		d.SawAt(&wrong, voteDuringTimeout, 1)
	}
}
