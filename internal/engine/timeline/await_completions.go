package timeline

import (
	"slices"
	"time"

	"raftsim/raft/raftdef"
)

// Completion describes an await that has completed.
type Completion struct {
	Name string
	// Began is the time at which the wait started, and At the time at which it ended.
	Began, At time.Duration
	// Nodes lists the nodes that the await has watched.
	Nodes []raftdef.NodeID
}

// Completions returns the awaits that have completed, in that order.
func Completions(p *Play) []Completion { return slices.Clone(p.timeline.awaits.completions) }
