package verdict_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/obligation"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

const (
	twoClients   = "clients: {count: 2}\n"
	slowTimeouts = "cluster: {election_timeout: 1s..2s, heartbeat: 100ms}\n"
)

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
	}{
		{twoClients + "timeline: [{at: 0s, disk: {sync: 800ms}}]", "no leader was elected, and no request"},
		{"network: {loss: 100%}", "no leader was elected"},
		{twoClients + "timeline: [{at: 0s, apply: 1h}]", "no request was answered"},
		{"clients: {count: 1, mix: {get: 100%}}\ntimeline: [{at: 0s, apply: 1h}]", "no request was answered"},
		{"network: {loss: 100%, messages: [AppendEntriesReply]}", "no entry was committed"},
		{twoClients + "timeline: [{at: 3s, apply: 1h}]", "no request was answered from"},
		{twoClients + "timeline: [{at: 2s, disk: {sync: 10s}}]", "no entry was committed from"},
		{twoClients + "timeline: [{at: 2s, apply: 1h, on: follower}]", "was behind and applied nothing"},
		{twoClients + "timeline: [{at: 2s, crash: [n1, n2]}]", "no quorum was running and connected from t=2s"},
		{"timeline: [{at: 1s, crash: all}]", "no quorum"},
		{twoClients + "timeline: [{at: 3s, crash: all}]", "no quorum"},
		{twoClients + "timeline: [{at: 3s, pause: all}]", "no quorum"},
		{twoClients + "timeline: [{during: 3s..6s, crash: all}]", "no quorum"},
		{slowTimeouts + twoClients + "timeline: [{at: 4500ms, crash: majority}]", "no quorum"},
		{slowTimeouts + twoClients + "timeline: [{at: 4s, disk: {sync: 1m}}]", "no entry was committed from"},
		{slowTimeouts + twoClients + "timeline: [{at: 4s, cut: {from: rest, to: leader}}]", "no entry was committed"},
		{"timeline: [{at: 0s, crash: all}]", "no leader was elected"},
	} {
		a := accountOf(t, c.text, scenarios.Options{})
		require.Contains(t, a.NotWorking(), c.reason, c.text)

		_, item, _ := strings.Cut(a.Availability.Outage.Remedy(a.Passed), "expect ")
		require.NotContains(t, item, "liveness", c.text)
		require.Empty(t, accountOf(t, c.text+"\nexpect: "+item, scenarios.Options{}).NotWorking(), "%s\n%s", c.text, item)
	}
}

func TestOnlyAnOpenUnexpectedOutageIsIncomplete(t *testing.T) {
	const (
		lost  = twoClients + "cluster: {check_quorum: true}\ntimeline: [{at: 2s, crash: followers}]\n"
		stuck = twoClients + "timeline: [{at: 1s, apply: 1h}, {during: 2s..3s, partition: [[n1], [n2], [n3]]}]\n"
		lags  = twoClients + "timeline: [{at: 2s, apply: 1h, on: follower}]\n"

		lateTransfer = "timeline: [{at: 0s, timeout: n1}, {at: 2s, snapshot: n1}, {at: 2s, join: n4},\n" +
			"  {at: 2s, network: {bandwidth: 100B/s, to: n4}}]"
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

		lost + `expect: {during: 0s..3s, latency: {p50: "< 2s"}}`:                  true,
		lost + `expect: {during: 1s..3s, commits: ">= 1"}`:                         true,
		lost + "expect: {during: 2s..6s, elections: 0}":                            true,
		lost + `expect: {during: 3s..6s, rpcs: "< 5000"}`:                          true,
		lost + `expect: {latency: {max: ">= 1ms"}}`:                                true,
		lost + `expect: {downtime: ">= 1ms"}`:                                      true,
		lost + `expect: {failover: ">= 1s"}`:                                       true,
		lost + `expect: {failover: ">= 2s"}`:                                       false,
		slowTimeouts + twoClients + lateTransfer:                                   false,
		"cluster: {election_timeout: 2s..3s}\ntimeline: [{at: 4s, crash: leader}]": false,
		slowTimeouts + twoClients + "timeline: [{at: 4400ms, crash: leader}]":      false,
		"cluster: {election_timeout: 6s..7s}":                                      false,
		slowTimeouts + "timeline: [{during: 1s..5900ms, crash: all}]":              false,

		lost + "expect: {by: 3s, leader: stepped-down}":                        false,
		lost + "expect: {during: 3s..4s, commits: 0}":                          false,
		lost + "expect: {liveness: core}":                                      false,
		stuck + "expect: {liveness: core}":                                     false,
		stuck + `expect: {abandoned: ">= 1"}`:                                  false,
		"cluster: {pre_vote: true}\nnetwork: {loss: 100%}\nexpect: {terms: 0}": false,
		twoClients + "timeline: [{at: 5s, crash: all}]":                        false,
		twoClients + "timeline: [{at: 5s, apply: 1h}]":                         false,
		twoClients + "timeline: [{during: 1s..4s, crash: all}]":                false,
		twoClients + "timeline: [{during: 5s..6s, crash: all}]":                false,
		slowTimeouts + "timeline: [{at: 4600ms, crash: majority}]":             false,
		slowTimeouts + twoClients + "timeline: [{at: 5s, disk: {sync: 1m}}]":   false,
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
	const (
		first = `^first leader by t=[\d.]+m?s, then `
		led   = "timeline:\n- {at: 0s, timeout: n1}\n"
	)
	for _, c := range []struct{ text, want string }{
		{"", first + `always a leader$`},
		{twoClients, first + `longest without a write \d+ms; slowest request \d+ms \(median up to \d+ms\)$`},
		{"clients: {count: 1, mix: {get: 100%}}", first + `longest without a read \d+ms; slowest`},
		{"network: {loss: 100%}", `^no leader in 6s \(seed 1\)$`},
		{twoClients + "timeline: [{at: 3s, apply: 1h}]", `then longest without a write [23][\d.]*s \(from t=[23].* given up`},
		{twoClients + "timeline: [{at: 3s, disk: {sync: 1m}}]",
			`without a write [23][\d.]*s \([^)]*\); slowest[^;]*(; \d.*)?$`},
		{"timeline: [{at: 3s, crash: all}]", first + `no leader for 3s of 6s, and none at the end .*n3 ended out of service`},
		{"timeline: [{at: 0s, timeouts: {heartbeat: 1s}}]", `; up to \d\d elections`},
		{"cluster: {max_appended: 16B}\nclients: {count: 2, keys: 1, mix: {append: 100%}}", `requests refused in all$`},
		{twoClients + led + "- {at: 1s, partition: [[n1, c1], rest]}", `; client c1 got no answer for [45][\d.]*s \(from t=`},
		{twoClients + led + "- {during: 1s..5s, pause: n3}",
			`; n3 was \d+ of \d+ entries behind at t=[45][.\d]*s, and caught up`},
		{twoClients + led + "- {during: 3s..3010ms, crash: n3}", `slowest request \d+ms \(median up to \d+ms\)$`},
		{twoClients + led + "- {at: 1s, crash: n3}", `\d+ms\); n3 ended out of service`},
		{"timeline: [{during: 0s..3s, crash: all}, {at: 5s, crash: all}]", `then no leader for 1s of 6s`},
		// Each of these outages is shorter than an election timeout.
		{slowTimeouts + led + "- {repeat: 5, every: 1s, timeline: [{at: 200ms, for: 500ms, pause: all}]}",
			`then no leader for 2.5s of 6s `},
		{slowTimeouts + twoClients + led + "- {during: 1s..1800ms, partition: [[n3], rest]}",
			`; n3 was \d+ of \d+ entries behind at t=1.\d+s, and caught up \(seed \d\)$`},
		{slowTimeouts + twoClients + led + "- {at: 5200ms, partition: [[n3], rest]}",
			`\); n3 ended \d+ of \d+ entries behind \(seed \d\)$`},
	} {
		require.Regexp(t, c.want, accountOf(t, c.text, scenarios.Options{}).Availability.String(), c.text)
	}
	hidden := accountOf(t, twoClients, scenariotest.Hiding(scenariotest.Breaking(scenariotest.Broken{})))
	require.Regexp(t, `^longest without a write`, hidden.Availability.String())
	require.NotContains(t, hidden.Availability.String(), "leader")
}

func TestAvailabilityHasTheFiguresOfSweeps(t *testing.T) {
	for _, faults := range []string{
		"{during: 1s..4s, crash: majority}", "{at: 2s, crash: all}", "{at: 5950ms, crash: leader}",
		"{at: 1s, partition: [[leader, c1], rest]}", "{at: 2s, crash: followers}]\nexpect: [{liveness: core}",
	} {
		r := scenariotest.Play(t, "duration: 6s\n"+twoClients+"timeline: ["+faults+"]", scenarios.Options{})
		f, m := verdict.Availability(&r).Worst, r.Measurements
		require.NotZero(t, m.Leaderless, faults)
		require.Equal(t,
			[]time.Duration{m.FirstLeader, m.Leaderless, m.Downtime, m.LatencyP50, m.LatencyP99, m.LatencyMax},
			[]time.Duration{
				f.FirstLeader.Value, f.Leaderless.Value, f.Downtime.Value,
				f.CorrectedP50.Value, f.CorrectedP99.Value, f.LatencyMax.Value,
			}, faults)
		require.Equal(t, m.Abandoned, f.Abandoned.Value, faults)
		require.Equal(t, m.NoLeader, f.Leaderless.Open, faults)
		require.Equal(t, strings.Contains(faults, "5950ms"), f.Leaderless.Of > 6*time.Second, faults)
	}
}

func TestLagNamesAMemberThatItLeavesOut(t *testing.T) {
	for _, c := range []struct{ fault, on, want string }{
		{"{at: 2s, crash: n3}", ", on: n3", "lag on n3: it was down"},
		{"{during: 2s..2100ms, crash: n3}", "", "lag on n3: it was down"},
		{"{at: 2s, pause: n3}", ", on: n3", "lag on n3: it was paused"},
		{"{at: 2s, crash: n3}", ", on: n2", ""},
		{"{at: 5s, crash: n3}", ", on: n3", ""},
	} {
		r := scenariotest.Play(t, "duration: 6s\n"+twoClients+"timeline: ["+c.fault+"]\n"+
			"expect: {during: 1s..4s, lag: '< 1000'"+c.on+"}", scenarios.Options{})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Equal(t, c.want, strings.Join(r.NotExercised, "\n"), c)
		require.Empty(t, r.Warnings)
	}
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
		require.Equal(t, dead, accountOf(t, text, scenarios.Options{}).NotWorking() != "", text)
	}
}

func TestSettingsThatAllowNoElectionAreNamed(t *testing.T) {
	for settings, names := range map[string]string{
		"network: {latency: 160ms..200ms}":                            "150ms..300ms and latency 160ms..200ms",
		"network: {latency: 1ms, tail: {share: 100%, delay: 400ms}}":  "150ms..300ms and latency 1ms plus a tail of 400ms",
		"cluster: {election_timeout: 200ms}\nnetwork: {latency: 9ms}": "200ms and latency 9ms",

		"cluster: {nodes: 2}\nnetwork: {links: [{from: n1, to: n2, latency: 1s}]}": "150ms..300ms and latency 1s",
	} {
		for _, o := range []scenarios.Options{{}, scenariotest.Hiding(scenariotest.Breaking(scenariotest.Broken{}))} {
			text := "duration: 1s\nclients: {count: 1}\n" + settings
			r := scenariotest.Play(t, "origin: fuzz\n"+text+"\nexpect: {liveness: {within: 3s}}", o)
			require.Equal(t, scenarios.Inconclusive, r.Verdict, text)
			require.Contains(t, r.Detail, "election_timeout "+names)

			outcome, notes := outcomeOf(t, text, 1, o)
			require.Equal(t, obligation.Pass, outcome, notes)
			require.Contains(t, notes, "a working cluster: with election_timeout "+names)
		}
	}
}

func TestShortSessionsAreNoStall(t *testing.T) {
	accountOf(t, "cluster: {reads: index, session_ttl: 10ms}\nnetwork: {latency: 10ms..20ms}\n"+twoClients+
		"expect: {liveness: core}", scenarios.Options{})
}

func TestSessionsThatAlwaysExpireAreBlamedOnTheSetting(t *testing.T) {
	const text = "cluster: {reads: index, session_ttl: 10ms}\nnetwork: {latency: 30ms}\n" + twoClients
	require.Contains(t, accountOf(t, text, scenarios.Options{}).NotWorking(), "session_ttl 10ms")
	r := runUserFile(t, "duration: 2s\n"+text+"expect: {liveness: core}")
	require.Equal(t, scenarios.Inconclusive, r.Verdict)
	require.Contains(t, r.Detail, "session_ttl 10ms")
}
