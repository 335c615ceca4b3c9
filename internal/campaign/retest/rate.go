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
func (r Rate) Rarer(run uint64) bool { return r.Failed*run > 3*r.Runs }

const (
	// luck is the accepted probability that a bug that is still there passes every run.
	luck = 0.01
	// minRuns is the least number of passes that count as a fix, because an edit can make a bug rarer.
	minRuns = 10
)

// needed returns the number of consecutive passes that an unfixed build reaches with a probability of at most luck.
//
// The true rate is uncertain: one failure in one run does not mean that every run fails. With a uniform prior, n more
// runs all pass with probability B(f+1, p+n+1) / B(f+1, p+1), where f and p count the old failures and passes.
func (r Rate) needed() uint64 {
	f, p := float64(r.Failed), float64(r.Runs-r.Failed)
	logBeta := func(b float64) float64 { // without the term that cancels
		numerator, _ := math.Lgamma(b)
		denominator, _ := math.Lgamma(f + 1 + b)
		return numerator - denominator
	}
	low, high := uint64(minRuns), max(minRuns, 16*r.Runs)
	for low < high {
		n := low + (high-low)/2
		if logBeta(p+float64(n)+1)-logBeta(p+1) <= math.Log(luck) {
			high = n
		} else {
			low = n + 1
		}
	}
	return low
}

// neededForOneIn is like [Rate.needed], for a bug that is assumed to fail exactly one run in n.
func neededForOneIn(n uint64) uint64 {
	return uint64(math.Ceil(math.Log(luck) / math.Log1p(-1/float64(n))))
}
