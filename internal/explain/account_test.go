package explain_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

func accountOf(t *testing.T, text string, o scenarios.Options) scenarios.Explanation {
	t.Helper()
	f := scenariotest.Parse(t, text)
	return explain.Account(f.Again(new(f.Run(1, o)), o).Replay)
}

func TestAccountHasOnlyTheExperimentsThatDiffer(t *testing.T) {
	x := accountOf(t, laggingFollower, deafWhile(func(_ *scenariotest.Broken, m *raftdef.Message) bool {
		return m.Term == 1
	}))
	require.Regexp(t, `experiments at .*no change: n3 does not.*\n.*wins: n3 catches up.*$`, x.Text())
	x = accountOf(t, laggingFollower, deafWhile(func(*scenariotest.Broken, *raftdef.Message) bool { return true }))
	require.NotRegexp(t, "experiments|neither entries", x.Text())
}

func TestOutageIsExplainedFromWithin(t *testing.T) {
	const downtime = `downtime: "< 400ms"`
	for _, c := range []struct{ fault, expect, has, lacks string }{
		{"during: 1s..4s, cut: {from: rest, to: n1}", downtime,
			`until 4s.*state at 2\.\d+s.*n1 is a leader.*cannot receive from n2 and n3`, "because"},
		{"during: 1s..4s, pause: all", downtime, `majority after 1s, until 4s.*state at 2\.\d+s.*is paused`, "is a leader"},
		{"during: 1s..4s, disk: {sync: 3s}", downtime, "because commits were waiting for disk syncs", "catch up"},
		{"during: 1s..4s, disk: {sync: 2s}", downtime, `completes a sync[^\n]*in flight since 1\.`, "acknowledged for"},
		{"during: 1s..4s, network: {bandwidth: 200B/s}", downtime, `receives [^\n]*in flight since`, "acknowledged for"},
		{"during: 1s..4s, disk: {sync: 3s}}, {during: 2s..2900ms, pause: all", downtime, "is paused", "because"},
		{"at: 1s, crash: n1", downtime, "client 1 .* until its timeout", "elected only"},
		{"at: 1s, crash: n1", `failover: "< 50ms"`, "n1 crashes.*becomes leader.*state at", "could run|wider"},
		{"at: 1s, crash: n1}, {during: 1s..4s, cut: {from: all, to: all, messages: [RequestVote]}", downtime,
			`\d+ have no winner.*is a candidate`, "because"},
	} {
		x := accountOf(t, "duration: 6s\nclients: {count: 1}\ntimeline: [{at: 0s, timeout: n1}, {"+c.fault+"}]\n"+
			"expect: {"+c.expect+"}", scenarios.Options{})
		require.Regexp(t, "(?s)"+c.has, x.Text())
		require.NotRegexp(t, c.lacks, x.Text())
	}
}

func TestActionsDisplaceNoEvidence(t *testing.T) {
	x := accountOf(t, "duration: 2s\nexpect: {failover: '< 50ms'}\ntimeline:\n- {at: 1s, crash: leader}\n"+
		"- {repeat: 9, every: 10ms, timeline: [{at: 500ms, apply: 1ms}]}", scenarios.Options{})
	require.Regexp(t, `(?s)(applying.*){9} crashes.*becomes candidate`, x.Text())
}

func TestResignationWithinAnOutageIsNotItsCause(t *testing.T) {
	for end := 3000; end < 4000; end += 100 { // moves the midpoint through a whole term
		x := accountOf(t, fmt.Sprintf("duration: 5s\ncluster: {check_quorum: true}\nclients: {count: 1}\n"+
			"timeline: [{during: 1s..%dms, cut: {from: all, to: all, messages: [AppendEntriesReply]}}]\n"+
			"expect: {downtime: '< 1s'}", end), scenarios.Options{})
		require.NotContains(t, x.Summary, "stepped down at")
	}
}

func TestAccountShowsTheCrashThatADiskCauses(t *testing.T) {
	x := accountOf(t, "duration: 2s\nclients: {count: 1}\nexpect: {terms: '> 99'}\n"+
		"timeline: [{at: 0s, timeout: n1}, {during: 500ms..1s, disk: {crash: 2}, on: n2}]", scenarios.Options{})
	require.Regexp(t, `(?s)n2 crashes.*n2 starts`, x.Text())
}

func TestTwoLeadersShowBothVictoriesAndTheLostVote(t *testing.T) {
	x := accountOf(t, `duration: 200ms
network: {latency: 5ms}
timeline:
- {at: 0s, timeout: n1}
- {during: 10ms..60ms, disk: {end: as-begun}, on: n2}
- {during: 20ms..60ms, crash: n3}
- {at: 30ms, transfer: n2}
- {at: 70ms, timeout: n3}`, scenarios.Options{})
	const wins = `[^\n]*becomes leader of term 2`
	require.Regexp(t, `(?s)n2 `+wins+`.*n2 starts[^\n]*lost its vote in term 2.*n3 `+wins, x.Text())
}

func TestOutageIsShownWholeAndWithoutWhatFollows(t *testing.T) {
	// Leaders that get no acknowledgement step down, so the outage has many.
	x := accountOf(t, `duration: 20s
cluster: {check_quorum: true}
clients: {count: 1}
timeline:
- {during: 1s..5s, cut: {from: all, to: all, messages: [AppendEntriesReply]}}
- {during: 15s..15100ms, pause: follower}
expect: {downtime: "< 2s"}`, scenarios.Options{})
	require.Regexp(t, `(?s)steps down.*becomes leader.*steps down.*becomes leader[^\n]*\d+ other elections were won`,
		x.Text())
	last := x.Lines[len(x.Lines)-1].At
	require.True(t, 4*time.Second < last && last < 7*time.Second, x.Text())
}

func TestMissedBoundCountsOnlyUnusualTraffic(t *testing.T) {
	x := accountOf(t, `duration: 6s
cluster: {nodes: 3}
clients: {count: 4, rate: 50/s}
timeline: [{during: 1s..6s, disk: {sync: 400ms..600ms}, on: n4}, {at: 1s, join: n4}]
expect: {by: 5s, members: [n1, n2, n3, n4]}`, scenarios.Options{})
	require.Regexp(t, `n4 to n\d: AppendEntriesReply \(yes\), \d+ times .*; \d+ requests reach n4`, x.Text())
	require.NotRegexp(t, `n[123] to n`, x.Text())
}

func TestMissedPercentileIsMeasured(t *testing.T) {
	x := accountOf(t, "duration: 3s\nnetwork: {latency: 10ms}\nclients: {count: 1, mix: {put: 100%}}\n"+
		"expect: {during: 1s..3s, latency: {p50: '< 12ms'}}", scenarios.Options{})
	require.Regexp(t, `but p50 was 4\dms: `, x.Summary, "a write takes two round trips")
}

func TestOutageShowsTheWaitAfterItsLastElection(t *testing.T) {
	// With some seeds, the client asks n1 just as the others elect a leader, long after the midpoint.
	for seed := uint64(1); ; seed++ {
		require.Less(t, seed, uint64(50), "no account has a lost request after the election")
		f := scenariotest.Parse(t, "duration: 6s\nclients: {count: 1, timeout: 400ms}\nexpect: {downtime: '< 1s'}\n"+
			"timeline: [{at: 0s, timeout: n1}, {at: 1s, crash: n1}, {during: 1s..3s, crash: n2}]")
		x := explain.Account(f.Again(new(f.Run(seed, scenarios.Options{})), scenarios.Options{}).Replay)
		_, after, _ := strings.Cut(x.Text(), "n2 starts")
		if strings.Contains(after, "does not reach n1: the node is down; the client waits for an answer until") {
			return
		}
	}
}
