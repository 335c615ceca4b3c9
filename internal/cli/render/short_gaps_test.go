package render

import (
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/internal/failure"
	"raftsim/internal/model/obligation"
	"raftsim/scenarios"
)

func shortGaps(plan obligation.Plan, otherRuns int) string {
	var a triage.Account
	a.Add(&scenarios.Result{Verdict: scenarios.Pass, Obligations: plan})
	for range otherRuns {
		a.Add(&scenarios.Result{Verdict: scenarios.Pass})
	}
	var out strings.Builder
	PrintGaps(console.Streams{Out: &out}, nil, assess.GapsOfCampaign(&a), obligation.Decision{}, "--details")
	return out.String()
}

func TestShortResultNamesEveryUnrequestedExemption(t *testing.T) {
	var plan obligation.Plan
	for _, c := range append(failure.Caveats(), failure.Caveat{Name: "of-another-release"}) {
		plan.Of(obligation.Exemption, c.Name).Exempt("premise")
	}
	out := shortGaps(plan, 99)
	for _, o := range plan {
		require.Equal(t, !failure.Requested(o.Name), strings.Contains(out, o.Name), o.Name)
	}
	require.Less(t, strings.Count(out, "\n"), 20)
}

func TestGapWithoutAHidingRuleIsNamedOrCounted(t *testing.T) {
	var plan obligation.Plan
	for _, kind := range []obligation.Kind{
		"new kind", obligation.Part, obligation.Probe, obligation.Effect, obligation.Situation, obligation.Expectation,
	} {
		plan.Of(kind, "the "+string(kind)).Miss("no "+string(kind), "")
		require.Contains(t, shortGaps(plan[len(plan)-1:], 0), "the "+string(kind))
	}
	for i := range 30 {
		plan.Of(obligation.Effect, "step "+strconv.Itoa(i)).Miss(strconv.Itoa(i), "")
	}
	require.Contains(t, shortGaps(plan, 0), "the expectation, step 0, step 1, step 2, step 3 and 27 more (--details")
	require.Empty(t, shortGaps(plan[1:2], 1), "half of the runs have made the whole check")
}
