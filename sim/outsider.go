package sim

import (
	"time"

	"raftsim/raft/raftdef"
)

// This file supports native hosts that are no node, such as proxies. As in native.go, callers reach the methods through
// an interface assertion.

// outsiderOwner numbers the random streams of such a host apart from those of the clients.
func outsiderOwner(number int) uint64 { return MaxHosts + 1 + uint64(number) }

// Outsider returns the environment of a host that is no node. Its clock is the true time, and it has random streams of
// its own. It has no disk, timers or links, so the caller must not use those.
func (n *node) Outsider(number int) Env {
	w := n.world
	o := &node{world: w, streams: streams{seed: w.config.Seed, owner: ofHost.of(outsiderOwner(number), 0)}}
	o.clock.plain = true
	return outsider{o}
}

type outsider struct{ *node }

// Log reports the line under an ID that no node has. [raftdef.None] would mark it as a note of the scenario.
func (o outsider) Log(line string) {
	if log := o.world.hooks.Log; log != nil {
		log(MaxNodes+1, line)
	}
}

// outsiderRoute identifies one direction between an outsider and a node, or between it and the other outsiders.
type outsiderRoute struct {
	number   int
	from, to raftdef.NodeID
}

// CarryOutside returns the times at which the copies of a packet arrive, which a client link carries between the
// numbered outsider and a node. [raftdef.None] stands for the outsider's end. It ignores cuts.
func (n *node) CarryOutside(number int, from, to raftdef.NodeID, size int) []time.Duration {
	w := n.world
	l := n.Shared(outsiderRoute{number, from, to}, func() any {
		o := ofRequests.of(outsiderOwner(number), uint64(to))
		if from != raftdef.None {
			o = ofAnswers.of(uint64(from), outsiderOwner(number))
		}
		return new(w.net.seeds.link(o, w.net.clientSettings))
	}).(*link)
	if l.spec != w.net.clientSettings.spec {
		l.renew(w.net.clientSettings, w.now)
	} else {
		l.linkSettings = w.net.clientSettings
	}
	copies, at, again := w.net.transmit(l, &packet{size: size})
	return []time.Duration{at, again}[:copies]
}
