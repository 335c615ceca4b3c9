package shrink

import (
	"strings"

	// determinism: it only reads the result of a finished run
	"raftsim/internal/campaign/triage"
	"raftsim/scenarios"
)

// These lines of a minimal file's header are data: the heading, and one item for each situation.
const (
	situationsHeading = "# A retest needs these situations of the rule:\n"
	situationItem     = "#   - "
)

// formatSituations lists the situations that the failure of a rule's test may depend on, or returns "" for another run.
func formatSituations(r scenarios.Result) string {
	if len(r.Rules) == 0 {
		return ""
	}
	r.Verdict = scenarios.Violation // the file expects it
	text := situationsHeading
	for _, what := range triage.Situations(&r) {
		text += situationItem + what + "\n"
	}
	return text
}

// Situations returns the [triage.Situations] that the text of a minimal file records, or nil if it has no such list.
func Situations(source []byte) []string {
	_, list, found := strings.Cut(strings.ReplaceAll(string(source), "\r", ""), situationsHeading)
	if !found {
		return nil
	}
	situations := []string{}
	for line := range strings.Lines(list) {
		what, ok := strings.CutPrefix(line, situationItem)
		if !ok {
			break
		}
		situations = append(situations, strings.TrimSpace(what))
	}
	return situations
}
