package retest

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
)

// Rate is how often the old build failed. The zero value is an unknown rate.
type Rate struct {
	Failed uint64 `json:"failed"`
	Runs   uint64 `json:"runs"`
}

// ParseRate reads a rate in the form of [Rate.String].
func ParseRate(text string) (Rate, error) {
	first, second, _ := strings.Cut(text, "/")
	failed, failedErr := strconv.ParseUint(first, 10, 32)
	runs, runsErr := strconv.ParseUint(second, 10, 48)
	if failedErr != nil || runsErr != nil || failed == 0 || failed > runs {
		return Rate{}, errors.New("want the failed runs and all runs of the old build, such as 3/10")
	}
	return Rate{failed, runs}, nil
}

// String formats the rate as in "3/10".
func (r Rate) String() string { return fmt.Sprintf("%d/%d", r.Failed, r.Runs) }

// Known reports whether there is a rate.
func (r Rate) Known() bool { return r.Failed > 0 }

// Measured returns the rate, or the unknown rate if it rests on a single run, which was selected for failing.
func (r Rate) Measured() Rate {
	if r.Runs < 2 {
		return Rate{}
	}
	return r
}

// Rarer reports whether a first failure in the given run suggests a lower rate.
func (r Rate) Rarer(run uint64) bool { return r.Failed > 1 && (r.Failed-1)*run > 3*(r.Runs-1) }

const (
	// luck is the accepted probability that a bug that is still there passes every run.
	luck = 0.01
	// minRuns is the least number of passes that count as a fix, because an edit can make a bug rarer.
	minRuns = 10
)

// needed returns the number of consecutive passes that an unfixed build reaches with a probability of at most luck.
// That holds for every bug that fails at least one run in oneIn, or one in r.Runs. If the failures are too few to
// shorten the retest, assumed is the larger of these two.
//
// One of the failed runs is the reason for the retest, so it is no sample. If the build has not changed, the other f
// failures lie anywhere among the m other old runs and the n new ones. All lie among the old ones with the probability
// C(m, f) / C(m+n, f), whatever the true rate is (Fisher's exact test).
func (r Rate) needed(oneIn uint64) (runs, assumed uint64) {
	if r.Runs < 2 {
		return passesFor(oneIn, luck), oneIn
	}
	// A rare bug can also escape by looking frequent, so the limit leaves a part of the risk to the exact test.
	limit := max(passesFor(oneIn, luck/2), passesFor(2*r.Runs, luck))
	logChoices := func(among uint64) float64 { // without the term that cancels
		all, _ := math.Lgamma(float64(among))
		passes, _ := math.Lgamma(float64(among - r.Failed + 1))
		return all - passes
	}
	const rounding = 1e-9 // so that a tie has the same result on every CPU
	low, high := uint64(minRuns), limit
	for low < high {
		n := low + (high-low)/2
		if logChoices(r.Runs)-logChoices(r.Runs+n) <= math.Log(luck)+rounding {
			high = n
		} else {
			low = n + 1
		}
	}
	if low == limit {
		assumed = max(oneIn, r.Runs)
	}
	return low, assumed
}

// passesFor returns the number of runs that a bug with a rate of one in n passes with a given probability.
func passesFor(n uint64, probability float64) uint64 {
	return uint64(math.Ceil(math.Log(probability) / math.Log1p(-1/float64(n))))
}
