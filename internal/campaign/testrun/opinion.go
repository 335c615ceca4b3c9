package testrun

import (
	"fmt"
	"testing"

	"raftsim/checker"
	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/crosscheck"
	"raftsim/scenarios"
)

// opinions counts the histories that porcupine has been given.
type opinions struct{ agreed, undecided int }

// CrossCheck gives porcupine one history of each later test that passes. A disagreement fails that test.
func (r *Runner) CrossCheck(t *testing.T) {
	o := &opinions{}
	r.opinions = o
	t.Cleanup(func() {
		if !t.Failed() {
			t.Logf("histories given to porcupine: %d with the same verdict, %d undecided", o.agreed, o.undecided)
		}
	})
}

// crossCheck gives porcupine the history of a run, if that has passed.
func (r *Runner) crossCheck(t *testing.T, id assess.RunID) {
	result, ok := r.takePassed(id)
	if !ok || r.opinions == nil || t.Failed() || r.deadline.passed() {
		return
	}
	if err := r.opinions.add(&result, crosscheck.Budget); err != nil {
		t.Errorf("%v\n%s", err, r.Commands(t, &result))
	}
}

func firstSeed(test assess.Test) uint64 {
	if len(test.Seeds) == 0 {
		return test.File.Scenario.Seeds[0].First
	}
	return test.Seeds[0].First
}

// add compares a run's verdict on its history with porcupine's, if both have one.
func (o *opinions) add(r *scenarios.Result, budget int) error {
	if r.Verdict != scenarios.Pass || r.Linearizability == nil || r.Ops == 0 {
		return nil
	}
	own, other := r.Linearizability.Verdict, crosscheck.Verdict(r.History.Operations(), budget)
	if own != other && other != checker.VerdictInconclusive {
		// Ask both the same question. A run that ends at an expected violation may have checked only a prefix, and
		// porcupine may reorder a client's operations whose times touch.
		r.History.IgnoreClientOrder()
		own = checker.Linearizable(r.History, 0).Verdict
	}
	switch {
	case own == checker.VerdictInconclusive || other == checker.VerdictInconclusive:
		o.undecided++
	case own == other:
		o.agreed++
	default:
		return fmt.Errorf("seed %d: raftsim finds the history %v, but porcupine finds it %v; "+
			"please report this bug of raftsim with the scenario", r.Seed, own, other)
	}
	return nil
}
