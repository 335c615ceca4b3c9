package driver

import (
	"fmt"
	"slices"

	"raftsim/internal/engine/nodeset"
	"raftsim/internal/model/shape"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// This file gives the odd node of a scenario's shape its role and its traits in a test.

// Cast makes the odd node the leader, or a follower, as a role requires. It reports whether it succeeded.
func (d *Driver) Cast(role shape.Role) bool {
	odd := d.Play.Odd().Node
	if role == "" || role != shape.Leader && !slices.Contains(d.Voters(), odd) { // a joiner does not lead
		return true
	}
	leader, wanted := d.Settle(), odd
	if role != shape.Leader {
		wanted = nodeset.Without(d.Voters(), odd)[0]
	}
	fits := func(leader raftdef.NodeID) bool {
		return leader != raftdef.None && (leader == odd) == (role == shape.Leader)
	}
	if fits(leader) || leader != raftdef.None && !d.watch.Hidden() && d.Lead(wanted) && fits(d.Settle()) {
		return true
	}
	d.Missed(fmt.Sprintf("%v did not become the %s", odd, role))
	return false
}

// byRole moves the odd node to the place of its role in a list. Tests act on the first of [Driver.Others].
func (d *Driver) byRole(ids []raftdef.NodeID) []raftdef.NodeID {
	switch odd := d.Play.Odd(); {
	case !slices.Contains(ids, odd.Node):
	case odd.Role == shape.Target:
		return slices.Concat(nodeset.Just(odd.Node), nodeset.Without(ids, odd.Node))
	case odd.Role == shape.Follower:
		return append(nodeset.Without(ids, odd.Node), odd.Node)
	}
	return ids
}

// BeginTraits starts those of some traits that the odd node has.
func (d *Driver) BeginTraits(some shape.Traits) {
	if !d.over {
		d.Play.BeginTraits(some)
		d.traceOddClock(some)
	}
}

// EndTraits ends those of some traits that are active.
func (d *Driver) EndTraits(some shape.Traits) {
	if !d.over && d.Play.EndTraits(some) {
		d.traceOddClock(some)
	}
}

func (d *Driver) traceOddClock(changed shape.Traits) {
	if odd := d.Play.Odd(); odd.Traits.Has(changed & shape.Timing) {
		d.trace.SetClock(odd.Node, sim.Clock{Drift: d.Play.OddDrift(odd.Node)})
	}
}
