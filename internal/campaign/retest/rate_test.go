package retest

import (
	"context"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// escapeProbability returns the exact probability that a bug with the rate p passes its retest, once it has failed
// one run. more reports whether the old build gets a further run.
func escapeProbability(p float64, oneIn uint64, more func(Rate) bool) (sum float64) {
	for level := (map[Rate]float64{{1, 1}: 1}); len(level) > 0; {
		next := map[Rate]float64{}
		for r, probability := range level {
			if more(r) {
				next[Rate{r.Failed + 1, r.Runs + 1}] += probability * p
				next[Rate{r.Failed, r.Runs + 1}] += probability * (1 - p)
			} else {
				runs, _ := r.needed(oneIn)
				sum += probability * math.Pow(1-p, float64(runs))
			}
		}
		level = next
	}
	return sum
}

func TestRiskIsAtMostOnePercent(t *testing.T) {
	worst := 0.0
	for _, oneIn := range []uint64{20, 200} {
		check := func(rarest uint64, more func(Rate) bool) {
			for p := 1 / float64(rarest); p < 1; p *= 1.2 {
				risk := escapeProbability(p, oneIn, more)
				require.LessOrEqual(t, risk, 0.01, "rate %v", p)
				worst = max(worst, risk)
			}
		}
		for _, runs := range []uint64{1, 2, 3, 4, 5, 10, 20, 50, 100, 250} {
			check(max(oneIn, runs), func(r Rate) bool { return r.Runs < runs })
		}
		check(oneIn, func(r Rate) bool { return r.wantsSample(oneIn) })
	}
	require.Greater(t, worst, 0.009, "a retest makes more runs than the promise needs")
}

func TestFurtherPassesNeverShortenARetest(t *testing.T) {
	for failed := uint64(1); failed < 20; failed++ {
		var before uint64
		for runs := failed; runs < 500; runs++ {
			needed, _ := Rate{failed, runs}.needed(20)
			require.GreaterOrEqual(t, needed, before, "%d/%d", failed, runs)
			before = needed
		}
	}
}

func TestDocumentedNumbersOfRuns(t *testing.T) {
	for rate, want := range map[Rate][2]uint64{
		{}: {90, 919}, {5, 5}: {10, 10}, {3, 3}: {13, 13}, {3, 5}: {32, 32}, {2, 5}: {104, 396}, {1, 5}: {104, 1058},
		{5, 100}: {211, 211}, {1, 100}: {919, 1058},
	} {
		server, _ := rate.needed(20)
		other, _ := rate.needed(200)
		require.Equal(t, want, [2]uint64{server, other}, rate)
	}
}

// Each simulated bug is found, measured, and retested on a build in which other seeds fail.
func TestSimulatedBugsAreRarelyGone(t *testing.T) {
	tier.Require(t, tier.CI)
	const bugs, path = 2000, "leader-failure"
	under := &subject.Subject{Name: "costly", Boot: panicsInOneOf(1).Boot}
	under.Declared = new(under.Capabilities())
	under.Declared.Have |= capability.Costly
	file := scenariotest.Parse(t, failover)
	for _, oneIn := range []uint64{2, 5, 10, 20} {
		var build uint64
		o := scenarios.Options{Subject: under}
		o.Elsewhere = func(path string, _ []byte, seed uint64, _ scenarios.Options) scenarios.Result {
			r := passed()
			if rand.New(rand.NewPCG(build, seed)).Uint64N(oneIn) == 0 {
				r = ended(scenarios.Violation, savedID)
			}
			r.File, r.Seed = path, seed
			return r
		}
		answers := map[Outcome]int{}
		for range bugs {
			failed := ended(scenarios.Violation, savedID)
			failed.File = path
			f := &Finding{Runs: []FailedRun{RunOf(&failed, file, under)}, Check: failed.Property}
			build++
			Measure(t.Context(), []*Finding{f}, o)
			require.Greater(t, f.Rate.Runs, uint64(1))
			build++
			f.Examples = []Example{{File: file, Seeds: []uint64{1}}}
			answers[Run(t.Context(), f, Options{Run: o, Workers: 1}).Outcome]++
		}
		t.Logf("1 in %d: %v", oneIn, answers)
		require.GreaterOrEqual(t, answers[StillFails], bugs*99/100)
	}
}

func TestEveryFindingIsMeasured(t *testing.T) {
	// In each pattern, x is a further run that fails.
	for pattern, want := range map[string]Rate{
		"xxx": {4, 4}, ".xxxx": {5, 6}, "....": {1, 5}, "...x.x..x": {4, 10}, "x........": {2, 10},
	} {
		var o scenarios.Options
		o.Elsewhere = func(_ string, _ []byte, seed uint64, _ scenarios.Options) scenarios.Result {
			if pattern[seed-firstSampleSeed-1] == 'x' {
				return ended(scenarios.Violation, savedID)
			}
			return passed()
		}
		findings := []*Finding{slowFinding(t), slowFinding(t), slowFinding(t)}
		Measure(t.Context(), findings, o)
		for _, f := range findings {
			require.Equal(t, want, f.Rate, pattern)
		}
	}
}

func TestInterruptEndsTheMeasurement(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	runs := 0
	var o scenarios.Options
	o.Elsewhere = func(string, []byte, uint64, scenarios.Options) scenarios.Result {
		runs++
		interrupt()
		return passed()
	}
	Measure(ctx, []*Finding{slowFinding(t), slowFinding(t)}, o)
	require.Equal(t, 1, runs)
}

func slowFinding(t *testing.T) *Finding {
	failed := ended(scenarios.Violation, savedID)
	failed.File, failed.Wall = "leader-failure", time.Hour
	return &Finding{Runs: []FailedRun{RunOf(&failed, scenariotest.Parse(t, failover), nil)}}
}
