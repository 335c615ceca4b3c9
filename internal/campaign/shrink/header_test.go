package shrink

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/explain"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

func TestHeaderClaimsNoPassOfACheckThatNeedsPrograms(t *testing.T) {
	for _, property := range []string{script.Assertion, script.Workload} {
		m := Minimum{Scenario: &script.Scenario{Subject: "db"}, Result: scenarios.Result{Property: property}, Sound: true}
		require.NotContains(t, m.head(), "passes it")
	}
}

func TestLaterFailureIsExpectedByItsCode(t *testing.T) {
	r := scenarios.Result{Property: "promises", Code: "election-late", ID: "promises/election-late"}
	require.Empty(t, expectationOf(&r).Code)
	earlier := []verdict.Failure{{Property: "promises", Code: "election-early"}}
	r.Others = earlier
	require.Equal(t, "election-late", expectationOf(&r).Code)
	r.Others, r.Deviations = nil, earlier
	require.Equal(t, "election-late", expectationOf(&r).Code)
}

func TestHeaderClaimsNoGeneralCause(t *testing.T) {
	require.Empty(t, (&guard{cause: explain.Cause{Class: narrative.SlowLeader}}).describe())
	require.Empty(t, (&guard{cause: explain.Cause{Class: narrative.Unexplained}}).describe())
	require.Equal(t, []string{"Cause, as in the original run: a split vote."},
		(&guard{cause: explain.Cause{Class: narrative.SplitVote}}).describe())
}

// An entry may stay only because it ends a fault, whatever the number of seeds that fail.
func TestHeaderOfAGuardedFailureCallsNoEntryNecessary(t *testing.T) {
	for _, last := range []uint64{1, 10} {
		m := Minimum{Scenario: &script.Scenario{}, Minimal: true, entries: 2}
		m.Seeds = script.Seeds{{First: 1, Last: last}}
		require.NotContains(t, m.head(), "harsher")
		m.guarded = true
		require.Contains(t, m.head(), "makes a fault harsher")
		require.NotContains(t, m.head(), "necessary")
	}
}
