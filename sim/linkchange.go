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
	changed := slices.ContainsFunc(links, func(l *link) bool { return l.retime(l.queueEnd, w.now) != l.queueEnd })
	if changed {
		w.queue.reschedule(func(e queued) time.Duration {
			if !e.inFlight() {
				return e.at
			}
			return net.link(&net.packets.at(e.ref()).route).retimeArrival(e.at, w.now)
		})
	}
	for _, l := range links {
		l.lastArrival, l.queueEnd = l.retimeArrival(l.lastArrival, w.now), l.retime(l.queueEnd, w.now)
		l.timedBy = l.linkSettings
		changed = l.forgetEndedDelay(w.now) || changed
	}
	if f, _ := w.faults.Acting(); f != nil && changed {
		f.Effects++
	}
}

// retime converts a departure to the new bandwidth, by scaling the time that it has yet to spend in the queue. It is
// monotonic, so packets keep their order.
func (l *link) retime(departure, now time.Duration) time.Duration {
	wait := max(min(departure, l.queueEnd)-now, 0)
	if l.spec.Bandwidth == 0 {
		return departure - wait
	}
	return departure - wait + scaled(wait, l.timedBy.spec.Bandwidth, l.spec.Bandwidth, true)
}

// retimeArrival is retime for an arrival. It assumes the highest latency for every packet, to stay monotonic.
func (l *link) retimeArrival(at, now time.Duration) time.Duration {
	latency := l.timedBy.delay.Max
	return l.retime(at-latency, now) + latency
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
