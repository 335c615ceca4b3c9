package render

import (
	"fmt"
	"strings"

	"raftsim/internal/cli/console"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// runsToMiss is after how many runs it says something that a state was reached by none, so that it is named.
const runsToMiss = 100

// visibleStates knows which cluster states some runs could have shown.
type visibleStates struct {
	shown         capability.Capability
	snapshotsSent bool
}

func (v *visibleStates) add(r *scenarios.Result) {
	v.shown |= r.Shown
	v.snapshotsSent = v.snapshotsSent || r.SnapshotsSent > 0
}

// has reports whether a state would have been seen if it had occurred.
func (v *visibleStates) has(state string) bool {
	caps := capability.Set{Have: v.shown}
	if state == script.StateSnapshotInstalled && v.snapshotsSent {
		return caps.Has(capability.Logs) // a reply need not say whether the snapshot was installed
	}
	return !caps.State(state).Open()
}

// printCoverage prints the faults of a sweep and counts the states that it reached. Only a long sweep names the missing
// states, because a short one misses most.
func printCoverage(s console.Streams, sum *scenarios.Summary, visible *visibleStates) {
	if sum.Runs == 0 {
		return
	}
	if faults := FaultList(sum.Faults); faults != "" {
		s.Sayf("faults that took effect: %s\n", faults)
	}
	const title = "cluster states reached, by group:"
	groups := script.StateGroups()
	if sum.Runs < runsToMiss {
		var counts []string
		for _, group := range groups {
			reached, never, hidden := reachedOf(sum, visible, group)
			count := fmt.Sprintf("%s %d/%d", group, reached, reached+len(never))
			if len(hidden) > 0 {
				count += fmt.Sprintf(" (%d more not visible)", len(hidden))
			}
			counts = append(counts, count)
		}
		s.Sayf("%s %s\n", title, strings.Join(counts, ", "))
		return
	}
	s.Sayf("%s\n", title)
	left := ToTheLeft(groups)
	for _, group := range groups {
		reached, never, hidden := reachedOf(sum, visible, group)
		line := fmt.Sprintf("  %s  %2d/%d", left(group), reached, reached+len(never))
		if len(never) > 0 {
			line += "  never " + strings.Join(never, ", ")
		}
		if len(hidden) > 0 {
			line += "  not visible: " + strings.Join(hidden, ", ")
		}
		s.Sayf("%s\n", line)
	}
}

// reachedOf counts the states of a group that were reached, and names the others.
func reachedOf(sum *scenarios.Summary, visible *visibleStates, group string) (reached int, never, hidden []string) {
	for _, state := range script.States() {
		switch {
		case state.Group != group:
		case sum.States[state.Name] > 0:
			reached++
		case !visible.has(state.Name):
			hidden = append(hidden, state.Name)
		default:
			never = append(never, state.Name)
		}
	}
	return reached, never, hidden
}

// FaultList writes faults as "crash 12 of 12, wipe 0 of 3, message lost 815".
func FaultList(faults []scenarios.Fault) string {
	var asked, drawn []string
	for _, f := range faults {
		if f.Asked == 0 {
			drawn = append(drawn, fmt.Sprintf("%s %d", f.Kind, f.Fired))
		} else {
			asked = append(asked, fmt.Sprintf("%s %d of %d", f.Kind, f.Fired, f.Asked))
		}
	}
	return strings.Join(append(asked, drawn...), ", ")
}
