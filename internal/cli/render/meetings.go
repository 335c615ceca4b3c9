package render

import (
	"strings"

	"raftsim/internal/cli/console"
	"raftsim/internal/generate"
	"raftsim/scenarios"
)

// printMeetings counts the single faults and the pairs that overlapped each situation. every also lists the others.
func printMeetings(s console.Streams, m map[scenarios.Meeting]bool, every bool) {
	pairs, triples, metPairs, metTriples := 0, 0, 0, 0
	var never []string
	faults := generate.MeetingFaults()
	for _, with := range generate.Situations() {
		var missing []string
		for i, fault := range faults {
			pairs++
			if m[scenarios.Meeting{With: with, Fault: fault}] {
				metPairs++
			} else {
				missing = append(missing, fault)
			}
			for _, other := range faults[i:] {
				triples++
				if m[scenarios.Meeting{With: with, Fault: min(fault, other), Other: max(fault, other)}] {
					metTriples++
				} else {
					missing = append(missing, fault+"+"+other)
				}
			}
		}
		if len(missing) > 0 {
			never = append(never, "  never during "+with.String()+": "+strings.Join(missing, ", "))
		}
	}
	hint := ""
	if len(never) > 0 && !every {
		hint = "; --coverage lists the rest"
	}
	s.Sayf("faults overlapping elections, transfers, snapshots etc.: %d of %d single faults, %d of %d pairs%s\n",
		metPairs, pairs, metTriples, triples, hint)
	if every {
		for _, line := range never {
			s.Sayf("%s\n", line)
		}
	}
}
