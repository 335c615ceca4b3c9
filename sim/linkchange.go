package sim

import (
	"slices"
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
	w.net.adapt(w.net.clientLinks...)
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

// adapt carries the traffic of some links over to their new settings. If that changes the traffic, it is an effect of
// the acting fault, even if no packet is sent while the fault lasts.
func (net *network) adapt(links ...*link) {
	w := net.world
	changed := slices.ContainsFunc(links, func(l *link) bool { return l.rateChanged(w.now) })
	if changed {
		w.queue.reschedule(func(e queued) time.Duration {
			if !e.inFlight() {
				return e.at
			}
			l := net.link(net.packets[e.ref()])
			return l.retime(e.at, l.timedBy.delay.Max, w.now)
		})
	}
	for _, l := range links {
		if l.rateChanged(w.now) {
			l.lastArrival, l.queueEnd = l.retime(l.lastArrival, l.timedBy.delay.Max, w.now), l.retime(l.queueEnd, 0, w.now)
		}
		l.timedBy = l.linkSettings
		changed = l.forgetEndedDelay(w.now) || changed
	}
	if f, _ := w.faults.Acting(); f != nil && changed {
		f.Effects++
	}
}

// rateChanged reports whether packets are queued for a bandwidth that the link no longer has.
func (l *link) rateChanged(now time.Duration) bool {
	return l.queueEnd > now && l.spec.Bandwidth != l.timedBy.spec.Bandwidth
}

// retime converts a time to the new bandwidth, by scaling the part that is yet to be spent in the queue. latency is the
// part after the queue. All arrivals are taken to have the highest latency, so that they keep their order.
func (l *link) retime(at, latency, now time.Duration) time.Duration {
	wait := max(min(at-latency, l.queueEnd)-now, 0)
	if l.spec.Bandwidth == 0 {
		return at - wait
	}
	return at - wait + scaled(wait, l.timedBy.spec.Bandwidth, l.spec.Bandwidth, true)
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
