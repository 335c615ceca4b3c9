package main_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

func TestRetriedChangeEndsTheDoubtAboutItsNode(t *testing.T) {
	t.Parallel()
	o := scenarios.Options{Subject: openMembers(t, "plain", "")}
	for _, c := range []struct {
		refused, retried, members string
		certain                   bool
	}{
		{"remove: n1", "remove: n1", "n2, n3", true},
		{"remove: n1", "join: n1", "n1, n2, n3", true},
		{"join: n4", "remove: n4", "n1, n2, n3", true},
		{"remove: n1", "join: n4", "n1, n2, n3, n4", false},
	} {
		r := scenariotest.Play(t, `
duration: 12s
cluster: {nodes: 3}
timeline: [{at: 3s, once_at: follower, `+c.refused+`}, {at: 4s, `+c.retried+`}]
expect: [{members: [`+c.members+`]}]`, o)
		require.Contains(t, []scenarios.Verdict{scenarios.Pass, scenarios.Inconclusive}, r.Verdict, "%v: %s", c, r.Line())
		require.Equal(t, c.certain, slices.Contains(r.Checked, "members"), c)
	}
}
