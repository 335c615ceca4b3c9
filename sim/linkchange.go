package sim

import (
	"time"

	"raftsim/internal/fault"
	"raftsim/raft/raftdef"
)

// SetLink changes a link's settings, and returns false if the link does not exist. Messages in flight keep their
// latency and order, and those that wait for bandwidth leave at the new rate. New messages arrive after them, unless
// the change ends the latency or tail that has delayed them.
func (w *World) SetLink(from, to raftdef.NodeID, l Link) bool {
	link := w.net.existingLink(from, to)
	if link == nil {
		return w.reject(fault.Network, min(from, to))
	}
	e := Event{Kind: EventLink, From: from, Node: to, Link: l}
	w.mark(e)
	recordSetting(w, fault.Network, &e, link.spec, l, l != w.config.Link)
	link.linkSettings = w.net.settings(l)
	w.combine(fault.Network, &e) // first, because open windows may override the settings
	w.net.adapt(link)
	return true
}

// SetClientLink is like [World.SetLink] for all current and future client links.
func (w *World) SetClientLink(l Link) {
	e := Event{Kind: EventLink, Link: l}
	w.mark(e)
	recordSetting(w, fault.Network, &e, w.net.clientSettings.spec, l, l != w.config.ClientLink)
	w.net.setClientSettings(w.net.settings(l))
	w.combine(fault.Network, &e)
	for _, link := range w.net.clientLinks {
		w.net.adapt(link)
	}
}

func (net *network) setClientSettings(s *linkSettings) {
	net.clientSettings = s
	for _, l := range net.clientLinks {
		l.linkSettings = s
	}
}

// LayerLink names the faults behind the latest settings of a link, or of the client links if both ends are
// [raftdef.None]. The layers also decide the chances of the messages that they select, because a [Link] has only one
// selection. The simulation retains them until the next settings.
func (w *World) LayerLink(from, to raftdef.NodeID, layers *fault.Layers) {
	if l := w.net.existingLink(from, to); l != nil {
		l.linkSettings = l.layered(layers)
	} else if from == raftdef.None && to == raftdef.None {
		w.net.setClientSettings(w.net.settings(w.net.clientSettings.spec).layered(layers))
	}
}

// adapt carries a link's traffic over to its new settings. If that changes the traffic, it is an effect of the acting
// fault, even if no packet is sent while the fault lasts.
func (net *network) adapt(l *link) {
	w := net.world
	retimed := l.queueEnd > w.now && l.spec.Bandwidth != l.timedBy.spec.Bandwidth
	if retimed {
		if len(net.rateChanges) == 0 {
			w.queue.pushAgain(w.now, queuedRetime.of(0, 0))
		}
		c := rateChange{from: l.timedBy, to: l.linkSettings, at: w.now, queueEnd: l.queueEnd, seq: w.queue.seq}
		net.rateChanges[l] = append(net.rateChanges[l], c)
		l.lastArrival, l.queueEnd = c.arrival(l.lastArrival), c.departure(l.queueEnd)
	}
	l.timedBy = l.linkSettings
	forgot := l.forgetEndedDelay(w.now)
	if f, _ := w.faults.Acting(); f != nil && (retimed || forgot) {
		f.Effects++
	}
}

// rateChange is a change of bandwidth while packets are queued. It applies to the arrivals with a seq up to its own.
type rateChange struct {
	from, to     *linkSettings
	at, queueEnd time.Duration
	seq          uint64
}

// departure converts a departure to the new bandwidth, by scaling the time that is yet to be spent in the queue.
func (c *rateChange) departure(t time.Duration) time.Duration {
	wait := max(min(t, c.queueEnd)-c.at, 0)
	if c.to.spec.Bandwidth == 0 {
		return t - wait
	}
	return t - wait + scaled(wait, c.from.spec.Bandwidth, c.to.spec.Bandwidth, true)
}

// arrival converts an arrival. It assumes the highest latency for every packet, so that they keep their order.
func (c *rateChange) arrival(t time.Duration) time.Duration {
	return c.departure(t-c.from.delay.Max) + c.from.delay.Max
}

// retime applies the rate changes before time advances. One pass over the event queue serves any number of links.
func (net *network) retime() {
	net.world.queue.reschedule(func(e queued) time.Duration {
		if !e.inFlight() {
			return e.at
		}
		for _, c := range net.rateChanges[net.link(net.packets[e.ref()])] {
			if e.seq <= c.seq {
				e.at = c.arrival(e.at)
			}
		}
		return e.at
	})
	clear(net.rateChanges)
}

// forgetEndedDelay lets new packets overtake those that a former latency or tail has delayed, and reports whether there
// are any. Otherwise, one delayed packet would block the link long after its fault has ended.
func (l *link) forgetEndedDelay(now time.Duration) bool {
	f, tail := l.lastTail.fault, &l.spec.Tail
	if f != nil && f.Bounded && !f.Open() || tail.Chance == 0 || l.lastTail.delay > tail.Delay.normalized().Max {
		l.lastTail = tailDelay{}
	}
	if l.lastArrival <= max(now, l.queueEnd)+l.delay.Max+l.lastTail.delay {
		return false
	}
	l.lastArrival = l.queueEnd
	return true
}
