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

// traffic is the state that earlier packets have left on a link.
type traffic struct {
	// queueEnd is when the bandwidth queue is empty, and lastArrival when the last packet in FIFO order arrives.
	queueEnd, lastArrival time.Duration

	latency, loss, duplicate, reorder, tail stream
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
		reorder: s.reorder.stream(o), tail: s.tail.stream(o),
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

func (l *link) drawLatency() time.Duration {
	if l.delay.Min == l.delay.Max {
		return l.delay.Min
	}
	return l.latency.within(l.delay)
}

// tailDelay returns the extra delay of the next message, which is 0 unless it falls into one of the link's tails.
func (l *link) tailDelay() (longest time.Duration) {
	if l.layers == nil || len(l.layers.Tails) == 0 {
		t := &l.spec.Tail
		return l.drawTail(fault.Tail{PPM: t.Chance, Min: t.Delay.Min, Max: t.Delay.Max})
	}
	for _, t := range l.layers.Tails {
		longest = max(longest, l.drawTail(t))
	}
	return longest
}

func (l *link) drawTail(t fault.Tail) time.Duration {
	if !l.tail.happens(threshold(t.PPM)) {
		return 0
	}
	if t.Fault != nil {
		t.Fault.Effects++
	}
	return l.tail.within(Range{t.Min, t.Max}.normalized())
}

// inOrder postpones an arrival until the link's earlier packets have arrived.
func (l *link) inOrder(at time.Duration) time.Duration {
	l.lastArrival = max(at, l.lastArrival)
	return l.lastArrival
}

// renew changes the settings. New packets do not wait for one that arrives later than their own latency allows.
func (l *link) renew(s *linkSettings, now time.Duration) {
	l.linkSettings = s
	if l.lastArrival > now+l.delay.Max {
		l.lastArrival = 0
	}
	l.queueEnd = min(l.queueEnd, now)
}
