package narrative

import (
	"maps"
	"slices"

	"raftsim/raft/raftdef"
)

// AddExchanges adds the exchanges that repeated at the end of a stall, by follower. If no cause has been found, the
// summary gets that of the node which the failure names. list also adds them all to a section.
func AddExchanges(x *Explanation, named raftdef.NodeID, exchanges map[raftdef.NodeID]string, list bool) {
	var lines []string
	for _, id := range slices.Sorted(maps.Keys(exchanges)) {
		lines = append(lines, exchanges[id])
	}
	if list {
		x.Repeats = append(lines, x.Repeats...)
	}
	if own := exchanges[named]; own != "" && x.Diagnosis.Text == "" {
		x.Summary += "; " + own
	}
}
