package triage

import (
	"slices"
	"strings"

	"raftsim/scenarios"
)

// SkippedChecks collects the checks that runs could not perform.
type SkippedChecks struct {
	runs int
	// names are in order of appearance; skipped counts the runs that skipped each.
	names   []string
	skipped map[string]int
	// reasons holds the first two distinct reasons: only a single one is printed.
	reasons []string
}

// Add records the skipped checks of a run.
func (c *SkippedChecks) Add(r *scenarios.Result) {
	if c.skipped == nil {
		c.skipped = map[string]int{}
	}
	c.runs++
	var counted []string
	for _, line := range r.NotJudged {
		name, reason, _ := strings.Cut(line, ": ")
		if strings.HasPrefix(name, "line ") {
			name = "expectations for other subjects"
		}
		if len(c.reasons) < 2 && !slices.Contains(c.reasons, reason) {
			c.reasons = append(c.reasons, reason)
		}
		if slices.Contains(counted, name) {
			continue
		}
		counted = append(counted, name)
		if c.skipped[name] == 0 {
			c.names = append(c.names, name)
		}
		c.skipped[name]++
	}
}

// String names the skipped checks in one line. It returns "" if there are none.
func (c *SkippedChecks) String() string {
	var always, sometimes, parts []string
	for _, name := range c.names {
		if c.skipped[name] == c.runs {
			always = append(always, name)
		} else {
			sometimes = append(sometimes, name)
		}
	}
	if len(always) > 0 {
		parts = append(parts, "not checked: "+strings.Join(always, ", "))
	}
	if len(sometimes) > 0 {
		parts = append(parts, "not checked in some runs: "+strings.Join(sometimes, ", "))
	}
	switch len(c.reasons) {
	case 0:
		return ""
	case 1:
		return strings.Join(parts, "; ") + " (" + c.reasons[0] + ")"
	}
	return strings.Join(parts, "; ") + " (run --json gives the reasons)"
}
