package testrun

import (
	"fmt"
	"strings"
	"testing"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/statemachine"
)

// stepsTest returns the Go test that repeats the steps of a state machine's failure.
func stepsTest(spec *statemachine.Spec, steps string) string {
	return "these steps fail without Raft; to keep them as a test:\n" +
		"func TestRegression(t *testing.T) {\n\tsuite.Steps(t, " + spec.Constructor + ", `\n\t\t" +
		strings.ReplaceAll(steps, "\n", "\n\t\t") + "\n\t`)\n}"
}

// SummarizeMachine logs what several subtests together have tested of a state machine. If its state has never changed,
// a skipped subtest says so. A gap of the clock or the initial state can hide a whole class of bugs, so it goes to
// [PrintGap].
func (r *Runner) SummarizeMachine(t *testing.T) {
	a := r.all.Account()
	if a.Machine.Commands == 0 || t.Failed() {
		return
	}
	if len(r.all.Rows) > 1 {
		t.Log(a.MachineSummary())
	}
	for _, c := range a.Counts {
		if c.Kind == obligation.Effect && c.Name == verdict.StateChanges && c.Shown == 0 {
			t.Run("state-changes", func(t *testing.T) { t.Skipf("%v: %s (%s)", obligation.NotShown, c.Reason, c.Remedy) })
		}
		if c.Kind == obligation.Effect && (c.Name == verdict.MachineClock || c.Name == verdict.MachineInitial) {
			PrintGap(t.Name(), c.Name, c.Reason, c.Remedy)
		}
	}
}

// PrintGap names a gap of a passing test. go test shows it only with -v or -json, or without a package argument.
func PrintGap(test, name, reason, remedy string) {
	fmt.Printf("%s: not fully tested: %s: %s (%s)\n", test, name, reason, remedy)
}
