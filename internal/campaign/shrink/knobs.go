package shrink

import (
	"slices"

	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// dropKnobs returns the knobs that the failure does not need to their defaults.
func (s *shrinker) dropKnobs() {
	count := func() int { return len(s.now.Scenario.Knobs) }
	if count() == 0 || s.edit(func(c *script.Scenario) { c.Knobs = nil }) {
		return
	}
	s.without(count, func(from, to int) *script.Scenario {
		c := s.changed()
		c.Knobs = slices.Delete(slices.Clone(c.Knobs), from, to)
		return c
	})
}

// knobsWithout returns the knobs as they are after one node has been removed from the scenario.
func knobsWithout(knobs script.Knobs, id raftdef.NodeID) (rest script.Knobs) {
	for _, k := range knobs {
		if k.Node != id {
			k.Node -= after(k.Node, id)
			rest = append(rest, k)
		}
	}
	return rest
}
