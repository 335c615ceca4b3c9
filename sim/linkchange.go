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
	if link == nil && w.node(from) == nil {
		return w.reject(fault.Network, from)
	}
	if link == nil {
		return w.reject(fault.Network, to)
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
	net.world.UpdatePlacedLinks()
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
	retimed := l.queueEnd > w.now && l.spec.Bandwidth != l.rate
	if retimed {
		net.changeRate(l)
	}
	l.rate = l.spec.Bandwidth
	if f := l.lastTail.fault; f != nil && f.Bounded && !f.Open() {
		l.lastTail = tailDelay{}
	}
	forgot := l.forgetEndedDelay(l.linkSettings, w.now)
	if f, _ := w.faults.Acting(); f != nil && (retimed || forgot) {
		f.Effects++
	}
}

// changeRate schedules the waiting packets again, scaling the time that each has yet to spend in the queue.
func (net *network) changeRate(l *link) {
	now := net.world.now
	if len(net.shifts) == 0 {
		net.world.queue.pushAgain(now, queuedRetime.of(0, 0))
	}
	waiting := l.waiting(now)
	l.fifo, l.queueEnd = waiting[0].behind, now
	for i := range waiting {
		t, former := &waiting[i], waiting[i].arrival
		l.forgetEndedDelay(t.settings, now)
		if l.spec.Bandwidth != 0 {
			l.queueEnd = now + scaled(t.departure-now, l.rate, l.spec.Bandwidth, true)
		}
		t.departure = l.queueEnd
		l.schedule(t)
		net.shifts[t.packet] += t.arrival - former
	}
}

// retime applies the shifts before time advances. One pass over the event queue serves any number of links.
func (net *network) retime() {
	net.world.queue.reschedule(func(e queued) time.Duration {
		if !e.inFlight() {
			return e.at
		}
		return e.at + net.shifts[net.packets[e.ref()]]
	})
	clear(net.shifts)
}

// forgetEndedDelay lets new packets overtake those that a former latency or tail has delayed, and reports whether there
// are any. Otherwise, one delayed packet would block the link long after its fault has ended.
func (l *link) forgetEndedDelay(s *linkSettings, now time.Duration) bool {
	if tail := &s.spec.Tail; tail.Chance == 0 || l.lastTail.delay > tail.Delay.normalized().Max {
		l.lastTail = tailDelay{}
	}
	if l.lastArrival <= max(now, l.queueEnd)+s.delay.Max+l.lastTail.delay {
		return false
	}
	l.lastArrival = l.queueEnd
	return true
}
