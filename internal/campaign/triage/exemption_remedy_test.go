package triage

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/obligation"
	"raftsim/scenarios"
)

func TestExemptionHasTheRemedyOfAnyRun(t *testing.T) {
	var a Account
	for _, remedy := range []string{"", "dismiss /ping", ""} {
		a.Add(&scenarios.Result{Verdict: scenarios.Pass, Obligations: obligation.Plan{{
			Key:   obligation.Key{Kind: obligation.Exemption, Name: "timers-hidden"},
			State: obligation.NotApplicable, Reason: "it is a premise", Remedy: remedy,
		}}})
	}
	require.Regexp(t, `^3 of 3 runs .* \(timers-hidden\): dismiss /ping$`, a.ExemptionGaps().Lines()[0])
}
