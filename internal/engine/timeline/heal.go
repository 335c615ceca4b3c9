package timeline

import (
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// MaxLoss is the highest rate of loss or reordering on a healthy link, in parts per million.
const MaxLoss = 200_000

// ConfiguredLink returns a link as the scenario's `network` describes it, without the changes of the timeline. The
// clients' links have [raftdef.None] at both ends.
func ConfiguredLink(p *Play, from, to raftdef.NodeID) sim.Link {
	b := p.configuredLink(nil, from, to)
	link, _ := b.finish()
	return link
}

// HealedLink returns a link whose faults have ended. Its latency, tail and bandwidth are settings, and stay. Loss is a
// fault, so only the rate of the whole network remains, up to [MaxLoss].
func HealedLink(p *Play, from, to raftdef.NodeID) sim.Link {
	link, own := BaseLink(p.Scenario.Network), ConfiguredLink(p, from, to)
	link.Latency, link.Tail, link.Bandwidth = own.Latency, own.Tail, own.Bandwidth
	link.Loss, link.Reorder = min(link.Loss, MaxLoss), min(link.Reorder, MaxLoss)
	link.Some.Loss, link.Some.Reorder = min(link.Some.Loss, MaxLoss), min(link.Some.Reorder, MaxLoss)
	if from != raftdef.None {
		link.Latency = p.OddLatency(from, link.Latency)
	}
	return link
}
