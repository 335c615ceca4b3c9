package verdict_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

func TestFailuresHaveCodes(t *testing.T) {
	const split = "timeline: [{at: 1s, partition: [n1, n2, n3]}]\nexpect: "
	for text, code := range map[string]string{
		`expect: {during: 1s..2s, commits: "== 0"}`:     "too-many",
		`expect: {restarts: "> 0"}`:                     "too-few",
		"expect: {during: 1s..2s, leader: none}":        "unexpected-leader",
		"expect: {members: [n1, n2]}":                   "wrong-members",
		"expect: {violates: counts}":                    "not-reproduced",
		"expect: [{members: [n1]}, {violates: counts}]": "members/wrong-members",
		split + `{during: 2s..3s, commits: "> 0"}`:      "too-little-progress",
		split + `{during: 1s..3s, downtime: "< 1s"}`:    "downtime",
	} {
		r := scenariotest.Play(t, "duration: 3s\ncluster: {nodes: 3}"+scenariotest.Writers+"\n"+text, scenarios.Options{})
		require.Equal(t, code, r.Code, r.Line())
	}
}
