package triage

import (
	"fmt"

	"raftsim/internal/model/noeffect"
	"raftsim/scenarios"
)

// vacuousKinds are the topics of omissions which mean that a whole check had nothing to examine.
var vacuousKinds = [...]struct {
	topic string
	// occasional is set if generated scenarios cause this now and then, whatever the subject.
	occasional bool
}{{noeffect.Liveness, true}, {noeffect.History, true}, {noeffect.Recovery, false}, {noeffect.Replication, true}}

// VacuousChecks counts the runs that passed a check only because it had nothing to examine.
type VacuousChecks struct {
	passed   uint64
	counts   [len(vacuousKinds)]uint64
	examples [len(vacuousKinds)]string
}

// Add records a run.
func (c *VacuousChecks) Add(r *scenarios.Result) {
	if r.Verdict != scenarios.Pass {
		return
	}
	c.passed++
	for _, note := range r.Omissions {
		for i, kind := range vacuousKinds {
			if note.Topic == kind.topic {
				c.counts[i]++
				c.examples[i] = note.String()
			}
		}
	}
}

// Lines describes the vacuous checks.
func (c *VacuousChecks) Lines() []string {
	var lines []string
	for i, kind := range vacuousKinds {
		if n := c.counts[i]; tooOftenVacuous(kind.topic, n, c.passed) {
			lines = append(lines, fmt.Sprintf("not exercised in %d of %d runs that passed: %s", n, c.passed, c.examples[i]))
		}
	}
	return lines
}

// tooOftenVacuous reports whether an omission is a vacuous check that must be listed. An occasional kind is listed only
// if it affects most runs.
func tooOftenVacuous(topic string, missed, passed uint64) bool {
	for _, kind := range vacuousKinds {
		if kind.topic == topic {
			return 2*missed > passed || missed > 0 && !kind.occasional
		}
	}
	return false
}
