package retest

import (
	"context"
	"slices"

	"raftsim/scenarios"
)

const (
	// sampleRuns is the number of runs on which a rate should rest.
	sampleRuns = 5
	// firstSampleSeed lies between the default seeds and those of a retest.
	firstSampleSeed = 901
)

// Measure adds runs with other seeds to the rate of an example, on the build that has the failure. It stops once they
// have cost a number of system calls, but a rate that rests on one run always gets a second. It returns their cost.
func (f *Failure) Measure(ctx context.Context, e *Example, o scenarios.Options, calls int64) (spent int64) {
	o.Canceled = ctx.Err
	for e.Rate.Runs < sampleRuns && (spent < calls || e.Rate.Runs < 2) {
		r := e.File.Run(firstSampleSeed+e.Rate.Runs, o)
		if ctx.Err() != nil {
			break
		}
		spent += r.Work
		e.Rate.Runs++
		if slices.ContainsFunc(violationsOf(&r), func(one scenarios.Result) bool { return f.matches(&one) }) {
			e.Rate.Failed++
		}
		if r.Fatal { // a hang reports no cost
			return max(spent, calls)
		}
	}
	return spent
}
