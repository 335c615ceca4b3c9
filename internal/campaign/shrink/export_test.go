package shrink

import "raftsim/scenarios"

// AsIfCostly shrinks as for a real server.
func AsIfCostly(f scenarios.File, seed uint64, o Options, workers int) (*Minimum, error) {
	return shrinkWith(f, seed, o, newMemo(workers))
}
