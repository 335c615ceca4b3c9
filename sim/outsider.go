package sim

import "raftsim/raft/raftdef"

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

// SendOutside sends a packet over a client link between the numbered outsider and a node, or another outsider.
// [raftdef.None] stands for an outsider's end. Each copy that arrives calls deliver, as a callback of [World.At].
func (n *node) SendOutside(number int, from, to raftdef.NodeID, size int, deliver func()) {
	net, id := &n.world.net, ClientID(outsiderOwner(number))
	if net.outsiders[id] == nil {
		net.outsiders[id] = &host{id: id}
	}
	p := net.newClientPacket(queuedOutside, route{from, to, id}, size)
	p.body.deliver = deliver
	net.send(p, true)
}
