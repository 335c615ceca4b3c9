package generate

import (
	"strconv"

	"raftsim/internal/model/script"
)

// aimedShare is the percentage of seeds for which [Swarm] aims its faults.
const aimedShare = 50

// Swarm is the default generator. Each seed selects [Aimed] or [WorldOf], since each finds bugs that the other misses.
// nodes is the initial cluster size, or 0 to pick one.
func Swarm(seed uint64, nodes int) *script.Scenario {
	if !roll(seed, "generator").chance(aimedShare) {
		return withShape(withMixedOptions(WorldOf(seed, nodes), seed), seed)
	}
	s := Aimed(seed, nodes)
	s.Name, s.Origin = "fuzz-"+strconv.FormatUint(seed, 10), "fuzz"
	return withShape(s, seed)
}
