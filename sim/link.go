package sim

import (
	"time"

	"raftsim/internal/fault"
)

// link is one direction between two nodes, or between a client and a node.
type link struct {
	*linkSettings
	traffic
	// cuts lists the cuts, partitions and holds of a link between nodes, so that those of other links cost it nothing.
	cuts []*cut
	// held lists the packets that holds are keeping, in order of arrival. totalHeld also counts the released ones.
	held      []queued
	totalHeld uint64
}

// traffic is the state that earlier packets have left on a link. A change of settings keeps it.
type traffic struct {
	// queueEnd is when the bandwidth queue is empty, and lastArrival when the last packet in FIFO order arrives.
	queueEnd, lastArrival time.Duration
	// lastTail is the part of lastArrival that is due to a tail.
	lastTail tailDelay
	// timedBy is the settings on which these times rest. [network.adapt] converts them to new settings.
	timedBy *linkSettings

	latency, loss, duplicate, reorder, tail stream
}

// tailDelay is the extra delay of one packet. fault is nil if the tail is the link's own.
type tailDelay struct {
	delay time.Duration
	fault *fault.Fault
}

// linkSeeds seeds the random streams of new links.
type linkSeeds struct{ latency, loss, duplicate, reorder, tail streamFamily }

func newLinkSeeds(seed uint64) linkSeeds {
	return linkSeeds{
		family(seed, "latency"), family(seed, "loss"), family(seed, "duplicate"), family(seed, "reorder"),
		family(seed, "tail"),
	}
}

func (s *linkSeeds) link(o owner, settings *linkSettings) link {
	return link{linkSettings: settings, traffic: traffic{
		latency: s.latency.stream(o), loss: s.loss.stream(o), duplicate: s.duplicate.stream(o),
		reorder: s.reorder.stream(o), tail: s.tail.stream(o), timedBy: settings,
	}}
}

func (l *link) redraw(seed uint64) {
	for _, s := range [...]*stream{&l.latency, &l.loss, &l.duplicate, &l.reorder, &l.tail} {
		s.redraw(seed)
	}
}

// enqueue adds a packet to the bandwidth queue, and returns the time at which its last byte leaves.
func (l *link) enqueue(now time.Duration, size int) time.Duration {
	if l.spec.Bandwidth == 0 {
		return now
	}
	l.queueEnd = max(l.queueEnd, now) + time.Duration(uint64(size)*uint64(time.Second)/l.spec.Bandwidth)
	return l.queueEnd
}

// drawTail returns the extra delay of the next packet, which is 0 unless it falls into one of the link's tails.
func (l *link) drawTail() (longest tailDelay) {
	own := &l.spec.Tail
	if own.Chance == 0 { // it is the highest chance of the layers too
		return tailDelay{}
	}
	tails := []fault.Tail{{PPM: own.Chance, Min: own.Delay.Min, Max: own.Delay.Max}}
	if l.layers != nil && len(l.layers.Tails) > 0 {
		tails = l.layers.Tails
	}
	for _, t := range tails {
		if !l.tail.happens(threshold(t.PPM)) {
			continue
		}
		if t.Fault != nil {
			t.Fault.Effects++
		}
		delay := l.tail.within(Range{t.Min, t.Max}.normalized())
		if delay > longest.delay {
			longest = tailDelay{delay, t.Fault}
		}
	}
	return longest
}

// inOrder adds a tail to an arrival, and postpones it until the link's earlier packets have arrived.
func (l *link) inOrder(at time.Duration, tail tailDelay) time.Duration {
	if at+tail.delay > l.lastArrival {
		l.lastArrival, l.lastTail = at+tail.delay, tail
	}
	return l.lastArrival
}
