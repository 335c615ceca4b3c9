package cases

import (
	"cmp"
	"errors"
	"fmt"

	"raftsim/internal/generate/effect"
	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/model/shape"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// The snapshot thresholds of the other nodes, if the odd one compacts earlier or later and the test sets none.
const rareSnapshots, frequentSnapshots = 1000, 8

// shapesCase returns the scenario that stands for all pairs of test and shape. On its own, it repairs the logs of a
// cluster whose odd node the seed chooses.
func shapesCase() *Case {
	return &Case{
		Name: shape.Group, Title: "unequal nodes", Happened: "no check failed", write: (*writer).logInconsistency,
		about: "Isolated leaders append entries that cannot commit, while one node differs from the others.",
	}
}

// AllShapes reports whether the case stands for all pairs of test and shape.
func (c *Case) AllShapes() bool { return c.Name == shape.Group }

// WithShape returns a copy of a case that has a shape.
func (c *Case) WithShape(under *subject.Subject, s shape.Shape) (*Case, error) {
	switch {
	case c.AllShapes():
		return nil, errors.New("this name stands for all shapes; give one to a case, a rule or an activity")
	case c.Basic() && s.Role != "":
		return nil, fmt.Errorf("a case has no %s of its own; remove that role", s.Role)
	case s.Nodes > 0 && SizeGap(under, s.Nodes).Open():
		return nil, errors.New(SizeGap(under, s.Nodes).Reason + "; remove the size")
	}
	shaped := *c
	shaped.Shape = s
	return &shaped, nil
}

// SizeGap returns the gap if a subject cannot have a number of voters.
func SizeGap(under *subject.Subject, nodes int) capability.Gap {
	switch caps := under.Capabilities(); {
	case caps.Cluster.Size > 0 && caps.Cluster.Size != nodes:
		return capability.Gap{Reason: fmt.Sprintf("the cluster has a fixed size of %d nodes", caps.Cluster.Size)}
	case caps.MaxVoters > 0 || int(caps.Cluster.Founder) > nodes:
		return capability.Gap{Reason: "the nodes choose their voters themselves"}
	}
	return capability.Gap{}
}

// TraitGap returns the gap if a subject cannot have a trait in its cases.
func TraitGap(under *subject.Subject, faults faultmodel.Selection, trait shape.Traits) capability.Gap {
	s := At(Group+"/"+FaultFree).Scenario(under, 1, faults)
	s.Cluster.SnapshotEvery = frequentSnapshots
	return effect.Trait(under, s, faults, trait)
}

// size returns the initial number of nodes that the case's shape asks for, or 0. A removal leads to the shape's size.
func (c *Case) size() int {
	t := c.Trial
	if c.Shape.Nodes > 0 && t != nil && (t.Activity == interruption.Removal || t.Activity == interruption.LeaderRemoval) {
		return c.Shape.Nodes + 1
	}
	return c.Shape.Nodes
}

// addOddNode gives a scenario the traits of its case. The odd node is the last, or the one that joins as the target.
func (w *writer) addOddNode(c *Case, s *script.Scenario) {
	odd := shape.Odd{Node: raftdef.NodeID(s.Cluster.Nodes), Traits: c.Shape.Traits, Role: c.Shape.Role}
	if c.AllShapes() {
		supported := effect.Traits(w.under, s, w.faults, shape.All&^shape.OneWay)
		odd.Traits = shape.Draw(supported, func(n int) int { return int(w.random.Below(uint64(n))) })
	}
	if odd.Traits == 0 {
		return
	}
	var activity interruption.Activity
	if c.Trial != nil {
		activity = interruption.Named(c.Trial.Activity)
	}
	if activity.Joiners > 0 && odd.Role == shape.Target {
		odd.Node++
	}
	switch every := &s.Cluster.SnapshotEvery; {
	case odd.Traits.Has(shape.CompactsLate):
		*every = cmp.Or(*every, frequentSnapshots)
	case activity.Snapshots || c.Rule != nil && c.Rule.Needs&rule.Compaction != 0:
	case odd.Traits.Has(shape.CompactsEarly):
		*every = rareSnapshots
	}
	s.Shape = odd
}
