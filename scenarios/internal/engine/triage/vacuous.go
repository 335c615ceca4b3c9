package triage

import (
	"fmt"
	"strings"

	"raftsim/scenarios"
)

// vacuousKinds are the lines of [scenarios.Result].NotExercised that mean that a whole check had nothing to examine.
var vacuousKinds = [...]struct {
	prefix string
	// occasional is set if generated scenarios cause this now and then, whatever the subject.
	occasional bool
}{{"liveness: ", true}, {"history: ", true}, {"recovery: ", false}}

// VacuousChecks counts the runs that passed a check only because it had nothing to examine.
type VacuousChecks struct {
	passed   int
	counts   [len(vacuousKinds)]int
	examples [len(vacuousKinds)]string
}

// Add records a run.
func (c *VacuousChecks) Add(r *scenarios.Result) {
	if r.Verdict != scenarios.Pass {
		return
	}
	c.passed++
	for _, line := range r.NotExercised {
		for i, kind := range vacuousKinds {
			if strings.HasPrefix(line, kind.prefix) {
				c.counts[i]++
				c.examples[i] = line
			}
		}
	}
}

// Lines describes the vacuous checks. An occasional kind is listed only if it affects most runs.
func (c *VacuousChecks) Lines() []string {
	var lines []string
	for i, kind := range vacuousKinds {
		if n := c.counts[i]; 2*n > c.passed || n > 0 && !kind.occasional {
			lines = append(lines, fmt.Sprintf("not exercised in %d of %d runs that passed: %s", n, c.passed, c.examples[i]))
		}
	}
	return lines
}
