package shrink

import "raftsim/scenarios"

// AsIfCostly shrinks as for a real server.
func AsIfCostly(f scenarios.File, seed uint64, o Options, workers int) (*Minimum, error) {
	return shrinkWith(f, seed, o, newMemo(workers))
}

// The edits that must work for every row of the language.
var (
	WithoutNode = withoutNode
	MovedWant   = movedWant
)
