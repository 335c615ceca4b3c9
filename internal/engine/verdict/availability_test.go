package verdict_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/scenariotest"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/verdict"
	"raftsim/scenarios"
)

const twoClients = "clients: {count: 2}\n"

// accountOf makes three runs of six seconds, which must pass.
func accountOf(t *testing.T, text string, o scenarios.Options) *triage.Account {
	t.Helper()
	file, account := scenariotest.Parse(t, "duration: 6s\n"+text), &triage.Account{}
	for seed := range uint64(3) {
		r := file.Run(seed+1, o)
		require.Equal(t, scenarios.Pass, r.Verdict, "%s\n%s", r.Line(), text)
		account.Add(&r)
	}
	return account
}

func TestUnexpectedOutageNamesTheExpectationThatAcceptsIt(t *testing.T) {
	for _, c := range []struct {
		text, reason string
		dead         bool
	}{
		{twoClients + "timeline: [{at: 0s, disk: {sync: 800ms}}]", "no leader was elected, and no request", true},
		{"network: {loss: 100%}", "no leader was elected", true},
		{twoClients + "timeline: [{at: 0s, apply: 1h}]", "no request was answered", true},
		{"clients: {count: 1, mix: {get: 100%}}\ntimeline: [{at: 0s, apply: 1h}]", "no request was answered", true},
		{"network: {loss: 100%, messages: [AppendEntriesReply]}", "no entry was committed", false},
		{twoClients + "timeline: [{at: 3s, apply: 1h}]", "no request was answered from", false},
		{twoClients + "timeline: [{at: 2s, disk: {sync: 10s}}]", "no entry was committed from", false},
		{twoClients + "timeline: [{at: 2s, apply: 1h, on: follower}]", "was behind and applied nothing", false},
		{twoClients + "timeline: [{at: 2s, crash: [n1, n2]}]", "no quorum was running and connected from 2s", false},
		{"timeline: [{at: 1s, crash: all}]", "no quorum", false},
	} {
		a := accountOf(t, c.text, scenarios.Options{})
		require.Contains(t, a.NotWorking(), c.reason, c.text)
		require.Equal(t, c.dead, a.Dead(), c.text)

		_, item, _ := strings.Cut(a.Availability.Outage.Remedy(a.Passed), "expect ")
		require.Equal(t, strings.Contains(c.text, "crash: all"), strings.Contains(item, "liveness"), c.text)
		require.Empty(t, accountOf(t, c.text+"\nexpect: "+item, scenarios.Options{}).NotWorking(), "%s\n%s", c.text, item)
	}
}

func TestOnlyAnOpenUnexpectedOutageIsIncomplete(t *testing.T) {
	const (
		lost  = twoClients + "cluster: {check_quorum: true}\ntimeline: [{at: 2s, crash: followers}]\n"
		stuck = twoClients + "timeline: [{at: 1s, apply: 1h}, {during: 2s..3s, partition: [[n1], [n2], [n3]]}]\n"
		lags  = twoClients + "timeline: [{at: 2s, apply: 1h, on: follower}]\n"
	)
	for text, incomplete := range map[string]bool{
		lost + "expect: {by: 1900ms, leader: elected}":     true,
		lost + `expect: {commits: ">= 5"}`:                 true,
		lost + "expect: {history: linearizable}":           true,
		stuck + "expect: {during: 2100ms..3s, commits: 0}": true,
		stuck + `expect: {first_leader: ">= 1ms"}`:         true,
		lags + `expect: {downtime: "< 1s"}`:                true,
		lags + `expect: {latency: {p50: ">= 1ms"}}`:        true,
		stuck + `expect: {latency: {p50: ">= 1ms"}}`:       true,
		lags + "expect: {replicas: identical}":             true,
		"network: {loss: 100%}\nexpect: {liveness: core}":  true,

		lost + "expect: {by: 3s, leader: stepped-down}":                        false,
		lost + "expect: {during: 3s..4s, commits: 0}":                          false,
		lost + "expect: {liveness: core}":                                      false,
		stuck + "expect: {liveness: core}":                                     false,
		stuck + `expect: {abandoned: ">= 1"}`:                                  false,
		"cluster: {pre_vote: true}\nnetwork: {loss: 100%}\nexpect: {terms: 0}": false,
		twoClients + "timeline: [{at: 5s, crash: all}]":                        false,
		twoClients + "timeline: [{at: 5s, apply: 1h}]":                         false,
		twoClients + "timeline: [{during: 1s..4s, crash: all}]":                false,
		twoClients + "timeline: [{during: 1s..6s, crash: all}]":                false,
		twoClients + "timeline: [{at: 1s, apply: 300ms}]":                      false,
		twoClients + "timeline: [{at: 1s, apply: 300ms, on: follower}]":        false,
		twoClients + "timeline: [{at: 1s, partition: [[n1], rest]}]":           false,
		"timeline: [{at: 0s, timeouts: {heartbeat: 1s}}]":                      false,
	} {
		why := accountOf(t, text, scenarios.Options{}).NotWorking()
		require.Equal(t, incomplete, why != "", "%s\n%s", why, text)
	}
}

func TestAvailabilityShowsWhatTheClusterDid(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{twoClients, `^commits, writes and reads 100% of the time; longest wait \d+ms [^;]*; 1 leader per run; \d+ of`},
		{twoClients + "timeline: [{at: 3s, apply: 1h}]", `^commits 100% of the time, writes.* (49|5\d)%; .* to the end`},
		{twoClients + "timeline: [{at: 1s, partition: [[n1], rest]}]", `; n1 lagged [45].*s to the end`},
		{"timeline: [{at: 3s, crash: all}]", `^commits and a quorum 50% .* wait 3s .*; n1, n2 and n3 ended out of service`},
		{"timeline: [{at: 0s, timeouts: {heartbeat: 1s}}]", `[23]\d leaders per run$`},
		{"cluster: {max_appended: 16B}\nclients: {count: 2, keys: 1, mix: {append: 100%}}", `\d+ writes refused$`},
	} {
		require.Regexp(t, c.want, accountOf(t, c.text, scenarios.Options{}).Availability.String(), c.text)
	}
	hidden := accountOf(t, twoClients, hiding(scenariotest.Breaking(scenariotest.Broken{})))
	require.Regexp(t, `^writes and reads 100% of the time`, hidden.Availability.String())
	require.NotContains(t, hidden.Availability.String(), "leader")
}

func TestMeasuringAvailabilityChangesNoRun(t *testing.T) {
	const text = "duration: 3s\n" + twoClients + "timeline: [{during: 1s..2s, crash: leader}]"
	written := scenariotest.Play(t, text, scenarios.Options{})
	generated := scenariotest.Play(t, "origin: fuzz\n"+text, scenarios.Options{})
	require.NotNil(t, verdict.Availability(&written))
	require.Nil(t, verdict.Availability(&generated))
	require.Equal(t, generated.Fingerprint, written.Fingerprint)
}

func TestOnlyALongExpectedOutageAcceptsADeadCluster(t *testing.T) {
	const (
		slow  = twoClients + "timeline:\n- {at: 0s, disk: {sync: 800ms}}\n"
		crash = slow + "- {at: 1s, crash: n1}\n"
	)
	for text, dead := range map[string]bool{
		slow + `expect: {first_leader: ">= 100ms"}`: true,
		slow + `expect: {downtime: ">= 100ms"}`:     true,
		slow + `expect: {latency: {p50: ">= 1ms"}}`: true,
		slow + `expect: {abandoned: ">= 1"}`:        true,
		crash + `expect: {failover: ">= 100ms"}`:    true,
		crash + `expect: {failover: ">= 4s"}`:       true,
		crash + `expect: {by: end, leader: none}`:   true,

		slow + `expect: {failover: ">= 4s"}`:      false,
		slow + `expect: {by: end, leader: none}`:  false,
		crash + `expect: {first_leader: ">= 4s"}`: false,
		crash + `expect: {commits: 0}`:            false,
	} {
		require.Equal(t, dead, accountOf(t, text, scenarios.Options{}).Dead(), text)
	}
}

func TestScriptThatOnlyWatchesAcceptsNoDeadCluster(t *testing.T) {
	dead := func(script func(*verdict.Run)) bool {
		return accountOf(t, "network: {loss: 100%}", scenarios.Options{Script: script}).Dead()
	}
	require.True(t, dead(func(r *verdict.Run) { r.OnEvent(func() {}) }))
	require.False(t, dead(func(r *verdict.Run) { r.OnEnd(func() {}) }))
	require.False(t, dead(func(r *verdict.Run) { r.At(0, func() {}) }))
}
