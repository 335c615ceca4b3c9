package testrun

import (
	"slices"
	"strings"
	"testing"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// logWarnings logs the warnings of a run that no entry accepts, unless an earlier subtest has had the same code.
func (r *Runner) logWarnings(t *testing.T, run *scenarios.Result) {
	for _, w := range triage.Warnings(run) {
		if r.Known.Match(triage.SymptomOf(&w)) == nil && !slices.Contains(r.warned, w.ID) {
			r.warned = append(r.warned, w.ID)
			replay, _, _ := strings.Cut(r.Commands(t, &w), "\n")
			t.Logf("warning: %s: %s\n%s", w.ID, w.Detail, replay)
		}
	}
}

// countWarnings ends the log of a test with the warnings of its subtests.
func (r *Runner) countWarnings(t *testing.T) {
	if len(r.warned) > 0 {
		t.Logf("%s: %s", phrase.Count(len(r.warned), "warning"), strings.Join(r.warned, ", "))
	}
}
