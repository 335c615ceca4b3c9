package sim

import (
	"slices"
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
	// queueEnd is when the bandwidth queue is empty at the given rate. [network.adapt] converts it to a new one.
	queueEnd time.Duration
	rate     uint64
	// backlog lists the packets in that queue, oldest first. It may begin with some that have left since.
	backlog []transit
	fifo
	random [len(linkPurposes)]stream
}

// fifo holds the time at which the last packet in FIFO order arrives, and the part of it that is due to a tail.
type fifo struct {
	lastArrival time.Duration
	lastTail    tailDelay
}

// transit records how a packet's arrival was computed, so that a change of bandwidth can compute it again.
type transit struct {
	packet                      *packet
	settings                    *linkSettings
	behind                      fifo
	departure, latency, arrival time.Duration
	tail                        tailDelay
	reordered                   bool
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
	l.linkSettings, l.rate = settings, settings.spec.Bandwidth
	for i, f := range s {
		l.random[i] = f.stream(o)
	}
	return l
}

// enqueue adds a packet to the bandwidth queue, and returns the time at which its last byte leaves.
func (l *link) enqueue(now time.Duration, size int) time.Duration {
	if l.spec.Bandwidth == 0 {
		return now
	}
	l.queueEnd = max(l.queueEnd, now) + time.Duration(uint64(size)*uint64(time.Second)/l.spec.Bandwidth)
	return l.queueEnd
}

// waiting returns the part of the backlog that has yet to leave.
func (l *link) waiting(now time.Duration) []transit {
	if i := slices.IndexFunc(l.backlog, func(t transit) bool { return t.departure > now }); i >= 0 {
		return l.backlog[i:]
	}
	return l.backlog[:0]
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

// schedule sets a packet's arrival. Unless the packet is reordered, it waits until the earlier ones have arrived.
func (f *fifo) schedule(t *transit) {
	t.behind, t.arrival = *f, t.departure+t.latency+t.tail.delay
	switch {
	case t.reordered:
	case t.arrival > f.lastArrival:
		*f = fifo{t.arrival, t.tail}
	default:
		t.arrival = f.lastArrival
	}
}
