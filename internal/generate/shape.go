package generate

import (
	"raftsim/internal/generate/effect"
	"raftsim/internal/model/script"
	"raftsim/internal/model/shape"
	"raftsim/raft/raftdef"
)

// shapedShare is the percentage of the scenarios of [Swarm] that have an odd node.
const shapedShare = 20

// withShape may give a scenario an odd node. Most get no one-way link, under which few of the other faults matter.
func withShape(s *script.Scenario, seed uint64) *script.Scenario {
	d := roll(seed, "shape")
	if !d.chance(shapedShare) || s.Cluster.Nodes < 2 {
		return s
	}
	from := effect.Traits(nil, s, Selection{}, shape.All)
	if !d.chance(30) {
		from &^= shape.OneWay
	}
	s.Shape = shape.Odd{Node: raftdef.NodeID(d.between(1, s.Cluster.Nodes)), Traits: shape.Draw(from, d.below)}
	return s
}

// fitShape removes the traits that the subject or the selection of faults rules out.
func (f *fitter) fitShape() {
	odd := &f.s.Shape
	*odd = odd.Without(^effect.Traits(f.under, f.s, f.faults, odd.Traits))
	odd.Node = min(odd.Node, raftdef.NodeID(f.s.Cluster.Nodes))
}
