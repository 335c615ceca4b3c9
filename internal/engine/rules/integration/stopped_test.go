package integration_test

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/generate/cases"
	"raftsim/internal/model/interruption"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

// A failure of the subject can end a run after any event, and --at at any time. The test in progress must then return.
func TestEveryTestSurvivesAnEarlyEnd(t *testing.T) {
	stops := 12
	if tier.Includes(t, tier.CI) {
		stops = 60
	}
	for _, path := range slices.Concat(cases.AllRulePaths(), cases.InterruptPaths()) {
		t.Run(path, func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(1, uint64(len(path))))
			report := stopAnywhere(t, random, path, stops).Interruption
			if report == nil || len(report.Steps) == 0 {
				return
			}
			for range stops / 2 {
				step := report.Steps[random.IntN(len(report.Steps))]
				if len(step.Faults) > 0 {
					fault := step.Faults[random.IntN(len(step.Faults))]
					trial := interruption.Trial{Activity: report.Activity, Step: step.Name, Fault: fault}
					stopAnywhere(t, random, trial.Path(), 4)
				}
			}
		})
	}
}

// stopAnywhere stops a test at random times and events, and returns its whole run.
func stopAnywhere(t *testing.T, random *rand.Rand, path string, stops int) scenarios.Result {
	f, err := scenarios.Load(path)
	require.NoError(t, err)
	seed := 1 + random.Uint64N(100)
	whole := f.Run(seed, scenarios.Options{})
	for range stops {
		at := 1 + time.Duration(random.Int64N(int64(whole.Virtual)+1))
		event := 1 + random.Uint64N(whole.Events+1)
		for _, o := range []scenarios.Options{{StopAt: at}, {StopAtEvent: event}} {
			r := f.Run(seed, o)
			require.NotEqual(t, scenarios.Error, r.Verdict, "%s --seed %d, at %v or event %d: %s\n%s",
				path, seed, o.StopAt, o.StopAtEvent, r.Line(), r.Stack)
		}
	}
	return whole
}
