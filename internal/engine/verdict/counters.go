package verdict

import (
	"fmt"

	"raftsim/internal/model/variant"
)

// addToCounter implements Count of a node's options. The checks that follow the duration do not count.
func (r *Run) addToCounter(name string, n uint64) {
	for i := range r.counters {
		if c := &r.counters[i]; c.Name == name {
			if r.play == nil || r.now() <= r.scenario.Duration {
				c.Value += n
			}
			return
		}
	}
	if !variant.BuiltInCounts(name) { // a subject may wrap the built-in Raft without repeating its declaration
		panic(fmt.Sprintf("the counter %q is not declared; add it to the Counters of the variant", name))
	}
}
