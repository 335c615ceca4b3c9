package scenarios

import (
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/failure"
)

var cannotCheck = failure.Define(failure.Kind{Check: unchecked, Code: "cannot-check", Detail: "{text}"})

// unchecked is the property of a run that is inconclusive because an expectation could not be checked.
const unchecked = "unchecked"

// generatedName matches the names that generators give their scenarios, which stay when one is saved to a file.
var generatedName = regexp.MustCompile(`^(fuzz|guided)\b.*-\d+$`)

// writtenByUser reports whether a file that was read from disk is neither built in nor a saved generated scenario.
// Those serve every subject, so they expect more than some can show.
func (f File) writtenByUser() bool {
	return !f.builtIn() && !generatedName.MatchString(f.Scenario.Name)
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
		r.Verdict, r.Property, r.Code, r.At = Inconclusive, cannotCheck.Check, cannotCheck.Code, r.Virtual
		r.Detail = r.Fields.Expand(cannotCheck.Detail)
	}
}
