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

	random [len(linkPurposes)]stream
}

// tailDelay is the extra delay of one packet. fault is nil if the tail is the link's own.
type tailDelay struct {
	delay time.Duration
	fault *fault.Fault
}

// A link has one random stream for each decision, so that one fault does not shift the draws of another.
const (
	forLatency = iota
	forLoss
	forDuplicate
	forReorder
	forTail
)

var linkPurposes = [...]string{"latency", "loss", "duplicate", "reorder", "tail"}

// linkSeeds seeds the random streams of new links.
type linkSeeds [len(linkPurposes)]streamFamily

func newLinkSeeds(seed uint64) (s linkSeeds) {
	for i, purpose := range linkPurposes {
		s[i] = family(seed, purpose)
	}
	return s
}

func (s *linkSeeds) link(o owner, settings *linkSettings) (l link) {
	l.linkSettings, l.timedBy = settings, settings
	for i, f := range s {
		l.random[i] = f.stream(o)
	}
	return l
}

func (l *link) redraw(seed uint64) {
	for i := range l.random {
		l.random[i].redraw(seed)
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
	if own.Chance == 0 { // then no layer has a tail either
		return tailDelay{}
	}
	tails := []fault.Tail{{PPM: own.Chance, Min: own.Delay.Min, Max: own.Delay.Max}}
	if l.layers != nil && len(l.layers.Tails) > 0 {
		tails = l.layers.Tails
	}
	for _, t := range tails {
		if !l.random[forTail].happens(threshold(t.PPM)) {
			continue
		}
		if t.Fault != nil {
			t.Fault.Effects++
		}
		delay := l.random[forTail].within(Range{t.Min, t.Max}.normalized())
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
