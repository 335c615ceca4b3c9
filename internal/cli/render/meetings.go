package render

import (
	"strings"

	"raftsim/internal/cli/console"
	"raftsim/internal/generate"
	"raftsim/scenarios"
)

// meetings collects which faults of a hunt met what was under way: a pair is one fault, a triple two at the same time.
type meetings map[scenarios.Meeting]bool

// print says how many of the pairs and triples that worlds are drawn for have met, and on demand which never did.
func (m meetings) print(s console.Streams, every bool) {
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
