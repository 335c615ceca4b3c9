package exemptions_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/util/tier"
)

// These rules have no name of their own in results. Each correct setup fails, or is incomplete, without its rule.
func TestUnnamedExemptions(t *testing.T) {
	tier.Require(t, tier.CI)
	const (
		first      = busy + "timeline:\n- {at: 0s, timeout: n1}\n"
		distant    = busy + "network: {latency: 80ms}\ntimeline: [{at: 0s, timeout: n1}]"
		rolledBack = first + "- {during: 500ms..1900ms, disk: {end: as-begun}, on: n2}\ncluster: {nodes: 5, pre_vote: true}"
		replicas   = "\nexpect: {replicas: identical}"
	)
	for _, c := range []struct {
		rule    string
		correct setup
		// incomplete is set if the rule replaces a failure by a result that is no pass.
		incomplete bool
		// The twin is the correct subject with a bug, in a scenario that may lack the rule's reason.
		scenario, bug, fails string
	}{
		{
			rule: "a slow state machine gets time", bug: "n3-stops-appending", fails: "(progress|replicas-identical)/",
			correct: setup{"raft state-machine concealed-slowness", first + "- {at: 0s, apply: 250ms, on: n3}" + replicas},
		},
		{
			rule: "a follower with an older disk need not catch up", bug: "n3-stops-appending", fails: "progress/",
			correct: setup{"raft keeps-match-index", rolledBack},
		},
		{
			rule: "a quorum may return as the run ends", bug: "stops-electing", fails: "progress/",
			correct: setup{"raft", "duration: 10s\ntimeline: [{during: 8s..10s, crash: all}]"},
		},
		{
			rule: "a server with an empty log may need every node", bug: "commit-needs-all", fails: "progress/",
			correct:  setup{"raft opaque empty-log-waits-for-all own-membership", busy + "timeline: [{at: 0s, crash: n3}]"},
			scenario: busy + "timeline: [{at: 1500ms, crash: n1}]", incomplete: true,
		},
		{
			rule: "RPCs may time out on a slow network", bug: "stops-committing", fails: "progress/",
			correct:  setup{"raft short-rpc-deadline", busy + "network: {latency: 20ms}"},
			scenario: busy, incomplete: true,
		},
		{
			rule: "a program may give up on a slow request", bug: "ignores-writes", fails: "progress/",
			correct:  setup{"wire usual gives-up-on-slow-requests", distant + liveness},
			scenario: busy + liveness, incomplete: true,
		},
	} {
		t.Run(c.rule, func(t *testing.T) {
			code, out := c.correct.run(t, "--strict")
			require.NotEqual(t, console.ExitViolation, code, out)
			require.Equal(t, c.incomplete, code != console.ExitPass, out)
			setup{scenario: c.scenario}.within(c.correct).with(c.bug).requireFailure(t, c.fails)
		})
	}
}
