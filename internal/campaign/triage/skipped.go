package triage

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/failure"
	"raftsim/internal/util/lists"
	"raftsim/scenarios"
)

// SkippedChecks collects the checks that runs made, skipped and weakened.
type SkippedChecks struct {
	runs int
	// checked is in order of appearance.
	checked []string
	// skipped counts the runs by line of [scenarios.Result].NotJudged, exempt by exemption and warned by warning.
	skipped, exempt, warned map[string]int
}

// Add records a run.
func (c *SkippedChecks) Add(r *scenarios.Result) {
	if c.skipped == nil {
		c.skipped, c.exempt, c.warned = map[string]int{}, map[string]int{}, map[string]int{}
	}
	c.runs++
	if !slices.Equal(c.checked, r.Checked) {
		c.checked = lists.AppendNew(c.checked, r.Checked...)
	}
	for _, line := range r.NotJudged {
		c.skipped[line]++
	}
	for _, line := range slices.Compact(slices.Sorted(slices.Values(r.Warnings))) {
		c.warned[line]++
	}
	for _, name := range r.Exemptions {
		c.exempt[name]++
	}
}

// Summary names the checks that were made and counts the rest. It returns "" if nothing was skipped.
func (c *SkippedChecks) Summary() string {
	if len(c.skipped) == 0 {
		return ""
	}
	checked := "nothing"
	if len(c.checked) > 0 {
		checked = strings.Join(c.checked, ", ")
	}
	return fmt.Sprintf("checked: %s; not checked: %d more", checked, len(c.skipped))
}

// Skipped lists the skipped checks with their reasons.
func (c *SkippedChecks) Skipped() (lines []string) {
	for _, line := range slices.Sorted(maps.Keys(c.skipped)) {
		if n := c.skipped[line]; n < c.runs {
			lines = append(lines, fmt.Sprintf("not checked in %d of %d runs: %s", n, c.runs, line))
		} else {
			lines = append(lines, "not checked: "+line)
		}
	}
	return lines
}

// Exemptions says in how many runs each premise, gap in the evidence or exemption limited a check, one to a line. It
// returns "" if none did.
func (c *SkippedChecks) Exemptions() string {
	var lines []string
	caveats := failure.Caveats()
	for _, name := range c.ExemptionNames() {
		runs, effect := fmt.Sprintf("%d of %d runs", c.exempt[name], c.runs), "had a check weakened"
		if c.runs == 1 {
			runs = "this run"
		}
		if i := slices.IndexFunc(caveats, func(c failure.Caveat) bool { return c.Name == name }); i >= 0 {
			effect = caveats[i].Effect
		}
		lines = append(lines, fmt.Sprintf("%s %s (%s)", runs, effect, name))
	}
	return strings.Join(lines, "\n")
}

// ExemptionNames returns the sorted names that [SkippedChecks.Exemptions] describes.
func (c *SkippedChecks) ExemptionNames() []string { return slices.Sorted(maps.Keys(c.exempt)) }

// Warnings lists the warnings, each with the number of runs that gave it.
func (c *SkippedChecks) Warnings() (lines []string) {
	for _, line := range slices.Sorted(maps.Keys(c.warned)) {
		lines = append(lines, fmt.Sprintf("warning in %d of %d runs: %s", c.warned[line], c.runs, line))
	}
	return lines
}
