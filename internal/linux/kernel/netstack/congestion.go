package netstack

import (
	"slices"
	"time"
)

// initialCongestionWindow is Linux's, in segments (RFC 6928).
const initialCongestionWindow = 10

// congestion limits the segments in flight as RFC 5681 does, with the factors of CUBIC's Reno-friendly region
// (RFC 9438, 4.3). As in Linux, a small packet counts as a whole segment. The zero value limits nothing.
type congestion struct {
	congestionLimits
	// prior holds the limits before a reduction, until an acknowledgement shows whether anything was lost.
	prior congestionLimits
	// credit counts hundredths of acknowledged segments towards the next increase.
	credit int

	// ends holds the end offset of each unacknowledged segment. The peer has held of them beyond a gap.
	ends []int64
	held int

	// reducedTo is the offset sent at the latest reduction. Losses before it belong to that one.
	reducedTo int64
	// limitedTo is the offset sent when the window was last the limit. Only acknowledgements before it grow the window.
	limitedTo int64
	// usedAt is when half of the window was last in flight.
	usedAt time.Duration
}

// congestionLimits are in segments. Slow start ends at the threshold.
type congestionLimits struct{ window, threshold int }

func (c *congestion) enabled() bool { return c.window > 0 }

// room returns the number of new bytes that may be sent.
func (c *congestion) room() int64 {
	if !c.enabled() {
		return maxSegment
	}
	return int64(max(0, c.window-len(c.ends)+c.held)) * SegmentSize
}

// track records the segments of a new packet.
func (c *congestion) track(start, end int64) {
	for ; c.enabled() && start < end; start += SegmentSize {
		c.ends = append(c.ends, min(start+SegmentSize, end))
	}
}

// noteUse records how much of the window is in flight.
func (c *congestion) noteUse(now time.Duration, sent int64) {
	half := 2*len(c.ends) > c.window
	if half {
		c.usedAt = now
	}
	if c.room() == 0 || (half && c.window < c.threshold) {
		c.limitedTo = sent
	}
}

// decay halves the window for each retransmission timeout in which it was idle or hardly used (RFC 2861).
func (c *congestion) decay(now, rto time.Duration) {
	for ; c.window > initialCongestionWindow && now-c.usedAt > rto; c.usedAt += rto {
		c.threshold = max(c.threshold, c.window*3/4)
		c.window = max(c.window/2, initialCongestionWindow)
	}
}

// acknowledge grows the window when the acknowledged offset moves from one value to another.
func (c *congestion) acknowledge(from, to int64) {
	n, _ := slices.BinarySearch(c.ends, to+1)
	c.ends = slices.Delete(c.ends, 0, n)
	switch {
	case from >= c.limitedTo:
	case c.window < c.threshold:
		c.window = min(c.window+n, c.threshold)
	case from >= c.reducedTo:
		step := 100 * c.window
		c.credit += 53 * n
		c.window += c.credit / step
		c.credit %= step
	}
}

// reduce reacts to a loss, once for all segments that were in flight together.
func (c *congestion) reduce(acked, sent int64) {
	if c.enabled() && acked >= c.reducedTo {
		c.prior, c.reducedTo = c.congestionLimits, sent
		c.threshold = max(c.window*7/10, 2)
		c.window = c.threshold
	}
}

// undo ends the doubt about the latest reduction. If the missing segment was only late, it restores the window as Linux
// does (RFC 3522), and reports true.
func (c *congestion) undo(repaired bool) bool {
	late := c.prior.window > 0 && !repaired
	if late {
		c.congestionLimits, c.reducedTo = c.prior, 0
	}
	c.prior = congestionLimits{}
	return late
}
