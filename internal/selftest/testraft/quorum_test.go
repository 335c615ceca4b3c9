package main_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/model/rule"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

func TestCheckQuorumNeedsMoreThanHalf(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	const both, bug = "-quirk=prevote,checkquorum", "-option=half-keeps-leader"
	file := buildServer(t)
	for seed := range nativetest.Seeds(t) {
		run := func(flags ...string) scenarios.Result {
			return runRule(t, withFlags(t, file, flags...).Subject, rule.MajorityCommits, seed)
		}
		require.Contains(t, run(both, bug).ID, "progress/minority-keeps-leader")
		r := run(both)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Contains(t, fmt.Sprint(r.Rules[0].Situations), "one follower too few")
		require.Equal(t, scenarios.Pass, run("-quirk=prevote").Verdict, "CheckQuorum is optional")
		require.Equal(t, scenarios.Pass, run("-quirk=checkquorum", bug).Verdict, "a candidate ends the outage")
	}
}
