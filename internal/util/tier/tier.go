// Package tier decides which tests run. Heavy tests are opt-in, so that plain go test ./... takes minutes.
package tier

import (
	"fmt"
	"os"
	"testing"
)

// Variable is the environment variable that selects a tier.
const Variable = "RAFTSIM_TESTS"

// A Tier is a set of tests. Each tier includes those below it.
type Tier int

const (
	// Short is go test -short, whatever the variable says.
	Short Tier = iota
	// Default is plain go test.
	Default
	// CI is RAFTSIM_TESTS=ci, as in .ci/run.
	CI
	// All is RAFTSIM_TESTS=all, as in .ci/run all. It adds seeds and cases of matrices. No test may require it.
	All
)

func (t Tier) String() string { return [...]string{"short", "default", "ci", "all"}[t] }

// Parse returns the tier that a value of the variable selects.
func Parse(value string) (Tier, error) {
	switch value {
	case "", Default.String():
		return Default, nil
	case CI.String():
		return CI, nil
	case All.String():
		return All, nil
	}
	return Default, fmt.Errorf("%s=%s is not a tier of tests: use ci or all, or unset it", Variable, value)
}

// Includes reports whether this run includes a tier. It fails the test if the variable is invalid, because a typo must
// not turn the heavy tests into a pass.
func Includes(tb testing.TB, t Tier) bool {
	tb.Helper()
	selected, err := Parse(os.Getenv(Variable))
	if err != nil {
		tb.Fatal(err)
	}
	if testing.Short() {
		selected = Short
	}
	return t <= selected
}

// Require skips the test unless this run includes its tier.
func Require(tb testing.TB, t Tier) {
	tb.Helper()
	if !Includes(tb, t) {
		tb.Skip(t.SkipMessage())
	}
}

// FailFrom fails the test with a non-nil err if this run includes a tier, and skips it with err otherwise. It is for
// files that quote the built-in Raft's source, such as mutants, which a correct edit can make stale.
func FailFrom(tb testing.TB, t Tier, err error) {
	tb.Helper()
	if err != nil && Includes(tb, t) {
		tb.Fatal(err)
	} else if err != nil {
		tb.Skipf("%v (fails with %s=%s)", err, Variable, t)
	}
}

// SkipMessage is the reason that Require gives for skipping a test of this tier.
func (t Tier) SkipMessage() string {
	if t <= Default {
		return "runs without -short"
	}
	return fmt.Sprintf("runs with %s=%s, without -short", Variable, t)
}
