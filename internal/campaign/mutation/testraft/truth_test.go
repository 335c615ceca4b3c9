package main_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

func TestExplanationAgreesWithTheMessages(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	const (
		load      = "duration: 9s\ncluster: {nodes: 3}\nclients: {count: 1, rate: 1/s}\n"
		isolation = load + "timeline: [{during: 3s..7s, partition: [[follower], rest]}]"
		outage    = load + "timeline: [{during: 6s..7s, crash: all}]"
	)
	// Each run has a second bug, which breaks another of the rules by which states are inferred.
	for _, c := range []struct{ flags, scenario, want, wrong string }{
		{"-option=refusal-without-term -bug=commit-not-learned", load + "expect: {rule: earlier-term}",
			`refuses an outdated append, but its reply has term 0`, `but accepts|deletes`},
		{"-option=leader-ignores-votes -quirk=sticky-leader -bug=append-reply-term-ignored,vote-cleared", isolation,
			`(?s)keeps leading after replies with term.*is a leader in term`, `no leader|CheckQuorum`},
		{"-option=commit-stops-at-old -bug=commit-not-learned", outage,
			`does not commit entry .* first uncommitted entry, 1, has an earlier term`, `waits for a majority`},
	} {
		t.Run(c.flags, func(t *testing.T) {
			x := scenariotest.Parse(t, c.scenario).Explain(1, scenarios.Options{Subject: openVariant(t, c.flags)})
			require.Regexp(t, c.want, x.Text())
			require.NotRegexp(t, c.wrong, x.Text())
		})
	}
}
