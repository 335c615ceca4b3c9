package scenarios_test

import (
	"flag"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

var (
	knownFile = flag.String("known", "", "count the failures listed in this `file` without failing")
	oneSeed   = flag.String("seed", "", "run the scenarios with this seed only, such as 173")
	someSeeds = flag.String("seeds", "", "run the scenarios with these seeds, such as 1..500 or 3,9, instead of their own")
	most      = flag.Uint64("most", 0,
		"run each scenario's first n seeds, then more until all sometimes states are reached")
)

// shortSeeds is how many of its seeds a scenario is played with under -short.
const shortSeeds = 10

// Every shipped scenario holds what it promises, with each of its seeds.
func TestScenarios(t *testing.T) {
	files, err := scenarios.Shipped()
	require.NoError(t, err)
	require.NotEmpty(t, files)
	known, err := triage.LoadTestKnown(*knownFile)
	require.NoError(t, err)
	for _, f := range files {
		t.Run(f.Short(), func(t *testing.T) {
			batch := triage.NewBatch(scenarios.Options{}, known)
			job := scenarios.Job{File: f, Seeds: seeds(t, f)}
			summary := batch.Sweep(t.Context(), job)
			require.NotZero(t, summary.Runs)
			if *most > 0 && *oneSeed+*someSeeds == "" {
				summary.Unreached = goOn(f, summary.Reached[f.Path], batch.Add)
			}
			batch.Report(t.Logf, func(r *scenarios.Result, text string) {
				t.Fail() // even if -run filters out the subtest
				t.Run(fmt.Sprintf("seed=%d", r.Seed), func(t *testing.T) {
					report(t, f, r)
					t.Log(text)
				})
			})
			for _, u := range summary.Unreached {
				t.Errorf("%s: no seed reached the state %s", u.File.Path, u.State)
			}
		})
	}
}

// goOn plays a scenario with the seeds that -most left out, until every state of `sometimes` was reached. It returns those that none reached.
func goOn(f scenarios.File, reached map[string]uint64, see func(scenarios.Result)) []scenarios.Unreached {
	var missing []scenarios.Unreached
	for _, e := range f.Scenario.Expect {
		if some, ok := e.Want.(script.Sometimes); ok {
			for _, state := range some.States {
				if reached[state] == 0 {
					missing = append(missing, scenarios.Unreached{File: f, State: state})
				}
			}
		}
	}
	place := uint64(0)
	for seed := range f.Scenario.Seeds.All() {
		if place++; place <= *most {
			continue
		}
		if len(missing) == 0 {
			break
		}
		r := f.Run(seed, scenarios.Options{})
		see(r)
		missing = slices.DeleteFunc(missing, func(u scenarios.Unreached) bool { return slices.Contains(r.Reached, u.State) })
	}
	return missing
}

// seeds are those asked for, nil for the file's own.
func seeds(t *testing.T, f scenarios.File) script.Seeds {
	text := *someSeeds
	if *oneSeed != "" {
		text = *oneSeed
	}
	if text != "" {
		s, err := script.ParseSeeds(text)
		require.NoError(t, err)
		return s
	}
	if testing.Short() {
		return f.Scenario.Seeds.First(shortSeeds)
	}
	if *most > 0 {
		return f.Scenario.Seeds.First(*most)
	}
	return nil
}

// report fails the test with what a person needs: what was wrong, how to play it again, and where the trace is.
func report(t *testing.T, f scenarios.File, r *scenarios.Result) {
	commands := "  replay: " + r.Replay()
	if shrink := r.Shrink(); shrink != "" {
		commands += "\n  shrink: " + shrink
	}
	t.Errorf("%s\n%s", r.Line(), commands)
	if r.Stack != "" {
		t.Log(r.Stack)
	}
	paths, err := f.WriteArtifacts(t.ArtifactDir(), r.Seed, scenarios.Options{})
	require.NoError(t, err)
	t.Logf("artifacts (kept with -artifacts): %v", paths)
}
