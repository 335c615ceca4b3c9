package explain_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/narrative"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// stickyVoter lets n2 campaign while n3 still counts on the leader that has crashed.
const stickyVoter = `
duration: 2s
cluster: {nodes: 3, election_timeout: 500ms..600ms, heartbeat: 50ms, check_quorum: true}
network: {latency: 2ms}
timeline: [{at: 0s, timeout: n1}, {at: 1s, crash: n1}, {at: 1.1s, timeout: n2}]
expect: [{during: 1s..1.6s, elections: ">= 1"}]
`

func TestIgnoredVoteRequestIsNoSplitVote(t *testing.T) {
	x := scenariotest.Parse(t, stickyVoter).Explain(1, scenarios.Options{})
	require.Equal(t, narrative.IgnoredRequest, x.Cause, x.Text())
	require.Regexp(t, `because n3 ignored n2's vote request for term 2: it had heard from its leader n1 \S+ earlier`,
		x.Summary)
	require.NotContains(t, x.Text(), "split vote")
	var ignored []uint64
	for _, l := range x.Lines {
		if strings.Contains(l.Text, "n3 ignores it, because it had heard from its leader") {
			ignored = append(ignored, l.Event)
		}
	}
	require.Len(t, ignored, 1)
	require.Subset(t, x.Diagnosis.Evidence, ignored)

	// The same cluster splits its vote if both survivors campaign before a request arrives.
	both := strings.Replace(stickyVoter, "timeout: n2", "timeout: [n2, n3]", 1)
	x = scenariotest.Parse(t, both).Explain(1, scenarios.Options{})
	require.Equal(t, narrative.SplitVote, x.Cause, x.Text())
	require.NotContains(t, x.Text(), "ignore")
}

func TestIgnoredVoteRequestIsNotCountedAsASplitVote(t *testing.T) {
	// n3 ignores n2, and later campaigns in the same term.
	blocked := strings.Replace(stickyVoter, `[{during: 1s..1.6s, elections: ">= 1"}]`, `[{terms: "== 3"}]`, 1)
	blocked = strings.Replace(blocked, "timeout: n2}", "timeout: n2}, {at: 1.2s, timeout: n3}", 1)
	split := strings.Replace(blocked, "1.2s", "1.1s", 1)
	for text, want := range map[string]uint64{blocked: 0, split: 1} {
		r := scenariotest.Parse(t, text).Run(1, scenarios.Options{})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Equal(t, want, r.Measurements.SplitVotes, text)
	}
}

func TestWithheldPreVoteIsNamed(t *testing.T) {
	early := strings.Replace(stickyVoter, "check_quorum", "pre_vote", 1)
	early = strings.Replace(early, "1s..1.6s", "1s..1.4s", 1)
	x := scenariotest.Parse(t, early).Explain(1, scenarios.Options{})
	require.Equal(t, narrative.WithheldPreVote, x.Cause, x.Text())
	require.Regexp(t, `because n3 gave n2 no pre-vote: it had heard from its leader n1 \S+ earlier`, x.Summary)
	require.Contains(t, x.Text(), "n3 gives no pre-vote, because it had heard from its leader")

	// The same refusal is no cause while the leader is alive.
	alive := strings.Replace(early, "1.1s, timeout", "900ms, timeout", 1)
	x = scenariotest.Parse(t, alive).Explain(1, scenarios.Options{})
	require.Contains(t, x.Summary, "but there were 0")
	require.NotContains(t, x.Summary, "pre-vote")
}

const slowLeaderClock = `
duration: 3s
cluster: {nodes: 3, election_timeout: 300ms..330ms, heartbeat: 40ms, check_quorum: true, reads: lease, clock_drift: 1%}
network: {latency: 1ms}
clients: {count: 4, rate: 50/s, keys: 1, timeout: 50ms, probe_stale: true}
timeline:
  - {during: 1s..2.5s, clock: {drift: -50%}, on: leader}
  - {during: 1.5s..2.5s, partition: [[leader], rest]}
`

func TestDriftBeyondTheBoundIsOutsideTheFaultModel(t *testing.T) {
	const drift = "a drift of 50% where clock_drift allows 1%"
	noInvariants := scenariotest.Only(scenarios.Options{})
	for _, o := range []scenarios.Options{{}, noInvariants} {
		f := scenariotest.Parse(t, slowLeaderClock+"expect: {history: linearizable}")
		r := f.Run(1, o)
		require.Equal(t, scenarios.Violation, r.Verdict)
		require.Equal(t, "clock-drift", r.Fields.Outside)
		require.Contains(t, r.Detail, "outside the fault model ("+drift+"): ")
		d := f.Again(&r, o).Explain().Diagnosis
		require.Contains(t, d.Text, drift)
		require.NotEqual(t, raftdef.None, d.Node)
		require.Equal(t, d.Node, d.Action.Node)
		require.NotZero(t, d.Trigger.Event)
	}

	// Only reads depend on the bound.
	counts := `expect: [{elections: "== 1"}, {history: unchecked}]`
	r := scenariotest.Parse(t, slowLeaderClock+counts).Run(1, noInvariants)
	require.Equal(t, "counts", r.Property)
	require.Empty(t, r.Fields.Outside)
}
