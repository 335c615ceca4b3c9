package shrink

import (
	"raftsim/internal/model/script"
	"raftsim/internal/model/shape"
	"raftsim/raft/raftdef"
)

// plainShape removes the traits of the odd node that the failure does not need, and then its role.
func (s *shrinker) plainShape() {
	traits := s.now.Scenario.Shape.Traits
	if traits == 0 || s.edit(func(c *script.Scenario) { c.Shape = shape.Odd{} }) {
		return
	}
	for _, row := range traits.Rows() {
		if s.now.Scenario.Shape.Traits != row.Trait {
			s.edit(func(c *script.Scenario) { c.Shape = c.Shape.Without(row.Trait) })
		}
	}
	if s.now.Scenario.Shape.Role != "" {
		s.edit(func(c *script.Scenario) { c.Shape.Role = "" })
	}
}

// shapeWithout returns the odd node as it is after one node has been removed from the scenario.
func shapeWithout(odd shape.Odd, removed raftdef.NodeID) shape.Odd {
	if odd.Node == removed {
		return shape.Odd{}
	}
	odd.Node -= after(odd.Node, removed)
	return odd
}
