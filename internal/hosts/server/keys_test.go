package server_test

import (
	"flag"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

var keys = flag.String("keys", `^(cluster|timeline\.timeouts)\.`,
	"test the scenario keys whose paths match this pattern; . selects all, which takes minutes")

func TestEveryKeyTakesEffectOrIsReported(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI)
	nativetest.Require(t, "etcd", "--version")
	scenariotest.CheckKeys(t, open(t, "etcd").Subject, *keys)
}

func TestConfigureReachesOneServerAtItsRestart(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI)
	nativetest.Require(t, "etcd", "--version")
	o := open(t, "etcd")
	// Only a node without PreVote raises its term while it is cut off.
	for node, raises := range map[string]bool{"n3": false, "n2": true} {
		r := scenariotest.Play(t, `
duration: 5s
cluster: {election_timeout: 400ms..800ms, pre_vote: false}
timeline:
  - {at: 0s, timeout: n1}
  - {at: 1500ms, configure: {pre_vote: true}, on: `+node+`}
  - {during: 1600ms..1700ms, crash: `+node+`}
  - {at: 3500ms, partition: [[n3], rest]}
expect: [{during: 3500ms..5s, terms: "== 0"}]`, o)
		require.Equal(t, raises, r.Verdict == scenarios.Violation, r.Line())
	}
}
