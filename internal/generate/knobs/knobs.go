// Package knobs chooses values for a subject's own settings in generated scenarios.
package knobs

import (
	"slices"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// favor is how much more likely a value is if it has reached new code. The others stay possible, because they may
// matter only after a fault.
const favor = 3

// Vary sets at least one knob, if there are any. In a third of all cases, one odd node gets the values, as far as nodes
// may differ. The result depends only on the arguments; site names the scenario.
func Vary(all []capability.Knob, nodes int, seed uint64, site string) (chosen script.Knobs) {
	if len(all) == 0 {
		return nil
	}
	random, odd := sim.NewStream(seed, "knobs of "+site), raftdef.None
	if random.Below(3) == 2 {
		odd = raftdef.NodeID(1 + random.Below(uint64(nodes)))
	}
	for len(chosen) == 0 {
		for _, k := range all {
			values := append(weighted(k), k.Values[0], k.Values[0])
			setting := script.Knob{Name: k.Name, Value: values[random.Below(uint64(len(values)))]}
			if !k.Same && slices.Contains(k.Nodes, odd) {
				setting.Node = odd
			}
			if setting.Value != k.Values[0] {
				chosen = append(chosen, setting)
			}
		}
	}
	return chosen
}

// Favored gives all nodes a favored value of each knob that has one.
func Favored(all []capability.Knob, seed uint64) (chosen script.Knobs) {
	for _, k := range all {
		if len(k.Favored) > 0 {
			i := sim.NewStream(seed, "knob "+k.Name).Below(uint64(len(k.Favored)))
			chosen = append(chosen, script.Knob{Name: k.Name, Value: k.Favored[i]})
		}
	}
	return chosen
}

// ForFuzz returns the knobs of a fuzzed scenario. A third keep the defaults, with which most clusters run.
func ForFuzz(all []capability.Knob, nodes int, seed uint64) script.Knobs {
	if len(all) == 0 || sim.NewStream(seed, "knobs").Below(3) == 0 {
		return nil
	}
	return Vary(all, nodes, seed, "fuzz")
}

// weighted returns the values besides the default, each as often as its weight.
func weighted(k capability.Knob) []string {
	return slices.Concat(k.Values[1:], slices.Repeat(k.Favored, favor-1))
}
