package server_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/recording"
	"raftsim/internal/hosts/server/project"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/sim"
)

// electorFile has no client, no log pattern and no timeout.
const electorFile = `name: elector
command: [./elector]
peer: "node{id-1}:7000"
hostnames: ["node{id-1}"]
data: [/app/data]
files: [{path: peers.conf, text: "node{id-1}:7000\n{others|lines}"}]
`

const leaderCrash = `
duration: 6s
cluster: {nodes: 5}
timeline: [{during: 2s..4s, crash: leader}]
expect: [{always: safety}, {during: 2s..4s, elections: ">= 1"}, {by: end, leader: elected}]
`

func requireVerdict(t *testing.T, want scenarios.Verdict, r scenarios.Result) {
	t.Helper()
	require.Equal(t, want, r.Verdict, "%s\n%s", r.Line(), r.Stack)
}

func TestWire(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := build(t, "elector")
	under, summary, err := project.OpenContext(t.Context(), file(electorFile))
	require.NoError(t, err)
	correct := scenarios.Options{Subject: under}

	t.Run("the start-up check reports the protocol and measures the timeouts", func(t *testing.T) {
		require.Regexp(t, `(?s)RequestVote.*checked on the wire: election-safety.*not checked without`,
			strings.Join(summary, "\n"))
		require.InDelta(t, 300*time.Millisecond, under.Timing.ElectionMin, float64(100*time.Millisecond))
		require.InDelta(t, 600*time.Millisecond, under.Timing.ElectionMax, float64(120*time.Millisecond))
		require.InDelta(t, 70*time.Millisecond, under.Timing.Heartbeat, float64(8*time.Millisecond))
	})
	t.Run("the timeouts are measured if one cut link silences the leader", func(t *testing.T) {
		timing := open(t, file(electorFile), "-bug=blocking").Subject.Timing
		require.InDelta(t, 300*time.Millisecond, timing.ElectionMin, float64(150*time.Millisecond))
		require.Less(t, timing.ElectionMax, 800*time.Millisecond)
	})
	t.Run("writes that succeed before the first election do not end the start-up check", func(t *testing.T) {
		const eager = `client:
  command: [sed, -unE, -e, '/"init"/d',
    -e, 's/"src"/"to"/; s/"dest"/"src"/; s/"to"/"dest"/; s/"msg_id"/"in_reply_to"/',
    -e, 's/"write"/"write_ok"/; s/"(read|cas)"/"error","code":10/; p']
`
		late := strings.Replace(electorFile, "[./elector]", `[/bin/sh, -c, "sleep 3; exec {here}/elector"]`, 1)
		_, summary, err := project.OpenContext(t.Context(), file(late+eager))
		require.NoError(t, err)
		require.Contains(t, strings.Join(summary, "\n"), "checked on the wire: election-safety")
	})
	t.Run("messages give roles and name packets", func(t *testing.T) {
		o, names := correct, map[string]bool{}
		o.Each = func(_ *scenarios.Run, e *sim.Event) {
			if e.Message != nil {
				names[e.Message.Name()] = true
			}
		}
		requireVerdict(t, scenarios.Pass, scenariotest.Play(t, leaderCrash, o))
		require.True(t, names["RequestVote"] && names["RequestVoteReply"] && names["AppendEntries"], names)
	})
	t.Run("explanations name messages, not packets", func(t *testing.T) {
		recorder := recording.NewRecorder(recording.Keep{})
		scenariotest.Play(t, leaderCrash, recorder.Listen(correct))
		for i := range recorder.Events {
			require.NotRegexp(t, `receives (DATA|SYN|ACK|FIN).* sends |timer fires; .* to n\d`, recorder.Sentence(i))
		}
	})
	t.Run("held votes prevent an election", func(t *testing.T) {
		requireVerdict(t, scenarios.Pass, scenariotest.Play(t, `
duration: 8s
cluster: {nodes: 3}
timeline: [{during: 0s..3s, hold: {from: all, to: all, messages: RequestVoteReply}}]
expect: [{always: safety}, {during: 0s..3s, elections: "== 0"}, {by: end, leader: elected}]
`, correct))
	})
	t.Run("faults can be aimed at events on the wire", func(t *testing.T) {
		for _, event := range []string{"campaign", "vote", "elected"} {
			r := scenariotest.Play(t, `
duration: 5s
cluster: {nodes: 3}
timeline:
  - {at: 0s, await: {name: it, event: `+event+`}}
  - {after: it, for: 1s, crash: node(it)}
expect: [{always: safety}, {by: end, leader: elected}]
`, correct)
			requireVerdict(t, scenarios.Pass, r)
			require.Contains(t, r.Faults, scenarios.Fault{Kind: "crash", Asked: 1, Fired: 1}, event)
		}
	})
	t.Run("bytes that do not decode end the checks without a violation", func(t *testing.T) {
		outage := strings.Replace(leaderCrash, "2s..4s, crash: leader", "2s..2100ms, crash: all", 1)
		r := scenariotest.Play(t, outage, open(t, file(electorFile), "-bug=garble"))
		require.Equal(t, scenarios.Inconclusive, r.Verdict, r.Line())
		require.Contains(t, strings.Join(r.NotJudged, "\n"), "do not decode")
		require.Contains(t, r.Detail, "cannot check messages: ", "a run without its decoder is no pass")
	})
	t.Run("a leader without a majority", func(t *testing.T) {
		r := scenariotest.Play(t, strings.Replace(leaderCrash, "during: 2s..4s, crash: leader", "at: 0s, crash: [n3, n4, n5]", 1),
			open(t, file(electorFile), "-bug=minority"))
		require.Equal(t, "election-safety", r.Property, r.Line())
	})
	t.Run("a forgotten term", func(t *testing.T) {
		outage := strings.Replace(leaderCrash, "2s..4s, crash: leader", "2s..2100ms, crash: all", 1)
		requireVerdict(t, scenarios.Pass, scenariotest.Play(t, outage, correct))
		r := scenariotest.Play(t, outage, open(t, file(electorFile), "-bug=forget"))
		require.Equal(t, "durable-promises", r.Property, r.Line())
	})
	t.Run("peers at localhost", func(t *testing.T) {
		local := strings.ReplaceAll(electorFile, "node{id-1}:7000", "localhost:{id+7000}")
		requireVerdict(t, scenarios.Pass, scenariotest.Play(t, leaderCrash, open(t, file(local))))
		_, err := project.Open(file(local + "localhost: private\n"))
		require.ErrorContains(t, err, "refused connections: 127.0.0.1:7001, 127.0.0.1:7002, 127.0.0.1:7003 (if those")
	})
	t.Run("localhost is shared after connections to it are refused", func(t *testing.T) {
		// A peer at "localhost" would imply the key.
		path := file(`name: elector
command: [./elector]
data: [/app/data]
files: [{path: peers.conf, text: "localhost:{id+7000}\n{others|lines}"}]
peer: "LOCALHOST:{id+7000}"
`)
		for range 2 { // the second time from the cache
			under, summary, err := project.OpenContext(t.Context(), path)
			require.NoError(t, err)
			require.Contains(t, strings.Join(summary, "\n"), "localhost: shared is assumed")
			requireVerdict(t, scenarios.Pass, scenariotest.Play(t, leaderCrash, scenarios.Options{Subject: under}))
		}
	})
	t.Run("a failed start-up names the obstacle", func(t *testing.T) {
		for _, c := range []struct{ old, new, want string }{
			{"hostnames:", "#", "unresolved names: node"},
			{"name: elector", "name: elector\nwire: none", "there is nothing to check"},
		} {
			_, err := project.Open(file(strings.Replace(electorFile, c.old, c.new, 1)))
			require.ErrorContains(t, err, c.want)
		}
	})
	t.Run("the start-up check can be canceled", func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		_, _, err := project.OpenContext(ctx, file(electorFile))
		require.ErrorIs(t, err, context.Canceled)
	})
}
