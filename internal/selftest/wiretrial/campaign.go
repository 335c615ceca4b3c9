package wiretrial

import (
	"fmt"
	"strings"
)

// Summary is the result of a range of seeds.
type Summary struct {
	Runs, Messages int
	// Changes counts the runs with a membership change, and Counted those of them that checked quorums to the end.
	Changes, Counted int
	// Violations has a line for each run with a violation.
	Violations []string
}

// Campaign runs the seeds from first on. It stops after the given number of runs, or of violations.
func (t Trial) Campaign(first uint64, runs, violations int) (Summary, error) {
	var s Summary
	for seed := first; s.Runs < runs && len(s.Violations) < violations; seed++ {
		o, err := t.Run(seed)
		if err != nil {
			return s, err
		}
		s.Runs++
		s.Messages += o.Messages
		if o.Changes {
			s.Changes++
			if o.Counted {
				s.Counted++
			}
		}
		if o.Violation != "" {
			line := fmt.Sprintf("seed %d (%s): %s; %s", seed, t.Scenario(seed).Name, o.Violation, o.Style)
			s.Violations = append(s.Violations, line)
		}
	}
	return s, nil
}

// String lists the violations, and ends with a line of totals.
func (s Summary) String() string {
	totals := fmt.Sprintf("%d runs, %d messages, %d violations", s.Runs, s.Messages, len(s.Violations))
	if s.Changes > 0 {
		totals += fmt.Sprintf("; quorums stayed checked in %d of %d runs with a change", s.Counted, s.Changes)
	}
	return strings.TrimSpace(strings.Join(s.Violations, "\n") + "\n" + totals)
}
