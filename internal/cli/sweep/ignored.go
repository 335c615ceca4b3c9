package sweep

import (
	"fmt"
	"slices"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// Ignored warns about varied settings that a subject does not follow, which would otherwise look as if they made no
// difference, and about a scenario that is stretched for it. under is nil for the built-in core.
func (s *Sweep) Ignored(under *subject.Subject) []string {
	if under.Capabilities().Has(capability.Internals) {
		return nil
	}
	var warnings []string
	file := s.Combinations[0].File
	if factor := file.For(under, 0).Duration / file.Scenario.Duration; factor > 1 {
		warnings = append(warnings, fmt.Sprintf(
			"%s runs this built-in scenario %d times slower; with --vary, or from a copy, it runs as written",
			under.Name, int64(factor)))
	}
	first := &s.Combinations[0].File.Scenario.Cluster
	for _, combination := range s.Combinations {
		for _, reason := range ignored(under, first, &combination.File.Scenario.Cluster) {
			if text := fmt.Sprintf("%s %s", under.Name, reason); !slices.Contains(warnings, text) {
				warnings = append(warnings, text)
			}
		}
	}
	return warnings
}

func ignored(under *subject.Subject, first, c *script.Cluster) []string {
	var reasons []string
	if under.Timing.Fixed() && (c.ElectionTimeout != first.ElectionTimeout || c.Heartbeat != first.Heartbeat) {
		reasons = append(reasons, "has fixed timeouts, and ignores election_timeout and heartbeat")
	}
	if under.Ticks() && c.ElectionTimeout.Max != 2*c.ElectionTimeout.Min {
		reasons = append(reasons, "counts ticks, and ignores the upper end of election_timeout")
	}
	if c.BatchDelay != first.BatchDelay {
		reasons = append(reasons, "ignores batch_delay")
	}
	if c.PreVote != first.PreVote && !under.Has(subject.PreVote) {
		reasons = append(reasons, "ignores pre_vote")
	}
	if c.CheckQuorum != first.CheckQuorum && !under.Has(subject.CheckQuorum) {
		reasons = append(reasons, "ignores check_quorum")
	}
	return reasons
}
