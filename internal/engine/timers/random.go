package timers

import (
	"math/bits"
	"slices"
	"time"

	"raftsim/raft/raftdef"
)

// This file checks that election timeouts are random (Raft paper §5.2). It counts evidence in bits: with b bits, random
// timeouts would agree as closely with a chance of at most 2^-b.

// proofBits makes a false alarm unlikely in billions of timeouts.
const proofBits = 40

// streak describes a candidate's consecutive timeouts. An interrupted timeout ends it, because leaving those out would
// favor short ones.
type streak struct {
	since             Stamp
	count             int
	shortest, longest time.Duration
}

// draws holds the latest timeouts of all nodes. They repeat to the nanosecond if nodes share a seed, or draw only once.
type draws struct {
	latest        [32]time.Duration
	count, equals int
	// onTime is set once a timer has fired within its bounds, which shows that the bounds are right.
	onTime bool
}

// log2 returns the binary logarithm, rounded down, or -1 for 0.
func log2(d time.Duration) int { return bits.Len64(uint64(d)) - 1 }

// sample records the timeout that has just elapsed, if its start is known.
func (n *Node) sample() {
	since := n.restarted()
	timeout, certain := n.Elapsed(since.At)
	known := certain && timeout >= n.limits.shortest && timeout <= n.limits.longest
	n.m.draws.onTime = n.m.draws.onTime || known
	known = known && timeout-n.ran(since.At) <= n.limits.lag
	if known && n.exact() && since == n.must {
		n.compareDraws(since, timeout)
	}
	if known && since.Cause == Campaigned && (n.exact() || n.role == raftdef.Candidate) {
		n.extendStreak(since, timeout)
	} else {
		n.streak = streak{}
	}
}

func (n *Node) compareDraws(since Stamp, timeout time.Duration) {
	d := &n.m.draws
	repeated := slices.Contains(d.latest[:], timeout)
	d.latest[d.count%len(d.latest)] = timeout
	d.count++
	// Each pair of timeouts had its chance to be equal.
	surprise := log2((n.settings.ElectionMax - n.settings.ElectionMin) / time.Duration(d.count*len(d.latest)))
	if !repeated || surprise < proofBits/4 {
		return
	}
	d.equals++
	if d.equals*surprise >= proofBits {
		n.reportRepeats(since, d.equals, timeout, "were exactly as long as an earlier one in the cluster")
	}
}

func (n *Node) extendStreak(since Stamp, timeout time.Duration) {
	s := &n.streak
	if s.count == 0 {
		*s = streak{since: since, shortest: timeout}
	}
	s.count, s.shortest, s.longest = s.count+1, min(s.shortest, timeout), max(s.longest, timeout)
	width := n.settings.ElectionMax - n.settings.ElectionMin
	resolution := max(n.settings.Tick, rounding)
	if !n.exact() && n.settings.Tick == 0 {
		resolution = max(width/5, rounding) // a program may draw from only a few values
	}
	if s.count > 2 && (s.count-2)*log2(width/(s.longest-s.shortest+resolution)) >= proofBits {
		n.reportRepeats(s.since, s.count, timeout, "in a row differed by at most "+Rounded(s.longest-s.shortest).String())
	}
}

func (n *Node) reportRepeats(since Stamp, count int, last time.Duration, how string) {
	f := n.facts(since, last, 0)
	f.Count, f.OtherText = uint64(count), how
	n.breach(TimeoutsRepeat, f)
}
