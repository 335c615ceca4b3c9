package scenarios

import (
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/failure"
	"raftsim/scenarios/internal/engine/cases"
)

// generatedName matches the names that generators give their scenarios, which stay when one is saved to a file.
var generatedName = regexp.MustCompile(`^(fuzz(-aimed|-around|-priority|-timeouts|-faults)?|guided)-\d+$`)

// writtenByUser reports whether a file that was read from disk is neither built in nor a saved generated scenario.
// Those serve every subject, so they expect more than some can show.
func (f File) writtenByUser() bool {
	return !f.builtIn() && !generatedName.MatchString(f.Scenario.Name) && cases.Of(f.Scenario) == nil
}

// requireChecks makes a pass inconclusive if the run could not check something that the scenario names.
func requireChecks(r *Result) {
	if r.Verdict != Pass || r.Property != "" {
		return
	}
	var names, lines []string
	for _, u := range r.Unchecked {
		if !u.Expected {
			continue
		}
		line := "cannot check " + u.Check + ": " + u.Reason
		if u.Remedy != "" {
			line += " (" + u.Remedy + ")"
		}
		names, lines = append(names, u.Check), append(lines, line)
	}
	if len(lines) > 0 {
		r.Fields = failure.Fields{Reason: strings.Join(slices.Compact(names), ", "), Text: strings.Join(lines, "; ")}
		r.Verdict, r.Property, r.Code = Inconclusive, failure.CannotCheck.Check, failure.CannotCheck.Code
		r.Detail, r.At = r.Fields.Expand(failure.CannotCheck.Detail), r.Virtual
	}
}
