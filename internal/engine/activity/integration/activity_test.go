package integration_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/script"
	"raftsim/internal/model/variant"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// cluster is led by n1, whose election timeout is at most 300ms. A timeline's further entries follow.
const cluster = `
duration: 10s
origin: fuzz
cluster: {pre_vote: true, snapshot_keep: 0, snapshot_every: 10000}
clients: {count: 1, rate: 20/s, mix: {put: 100%}}
timeline:
  - {at: 0s, timeout: n1}
`

type node = scenariotest.Broken

// brokenFor returns nodes that mishandle messages from 3s on, for some time.
func brokenFor(length time.Duration, swallows func(*node, *raftdef.Message) bool) scenarios.Options {
	return scenariotest.Breaking(node{OnReceive: func(n *node, m *raftdef.Message) bool {
		since := n.Env.Now() - 3*time.Second
		return since >= 0 && since < length && swallows(n, m)
	}})
}

func ignores(kind raftdef.MessageKind) func(*node, *raftdef.Message) bool {
	return func(_ *node, m *raftdef.Message) bool { return m.Kind == kind }
}

// requireWarning requires passes with exactly one warning, or with none if code is "". It returns its explanation.
func requireWarning(t *testing.T, code, timeline string, o scenarios.Options) string {
	t.Helper()
	f := scenariotest.Parse(t, cluster+timeline)
	for seed := range uint64(3) {
		r, got := f.Run(seed, o), ""
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		for _, d := range r.Deviations {
			got += d.Code
		}
		require.Equal(t, code, got, "seed %d", seed)
	}
	if code == "" {
		return ""
	}
	o.Failure = "progress/" + code
	r := f.Run(1, o)
	require.Equal(t, o.Failure, r.ID)
	x := f.Again(&r, o).Explain()
	return fmt.Sprint(x.Summary, x.Sections())
}

func TestCatchUpIsComparedWithAnEarlierOne(t *testing.T) {
	const earlier = "  - {during: 1s..2s, hold: {from: n1, to: n3}}\n"
	deafFor := func(length time.Duration) scenarios.Options {
		return brokenFor(length, func(n *node, _ *raftdef.Message) bool { return n.ID == 3 })
	}
	text := requireWarning(t, "catch-up-slow", earlier, deafFor(2500*time.Millisecond))
	require.Regexp(t, "catch-up of n3.*earlier ones took", text)
	requireWarning(t, "", earlier, deafFor(time.Second))
	requireWarning(t, "", "", deafFor(2500*time.Millisecond))

	long := deafFor(5 * time.Second)
	requireWarning(t, "catch-up-slow", "", long)
	requireWarning(t, "catch-up-slow", "  - {during: 3s..8s, cut: {from: n2, to: n3}}", long)
	requireWarning(t, "", "  - {during: 3s..7s, cut: {from: n3, to: n1}}", long)
	requireWarning(t, "", "  - {during: 3s..7s, disk: {sync: 20ms}, on: n3}", long)
}

func TestRepairThatKeepsFailing(t *testing.T) {
	const timeline = "  - {during: 2s..3s, crash: n3}"
	ignoresRejections := func(_ *node, m *raftdef.Message) bool {
		return m.Kind == raftdef.MsgAppendReply && !m.AppendReply.Success
	}
	text := requireWarning(t, "catch-up-keeps-failing", timeline, brokenFor(2*time.Second, ignoresRejections))
	require.Regexp(t, `n3 rejected \d+ appends from n1, the last after entry \d+: its log ends at entry \d+`, text)
	require.Regexp(t, `n3 to n1: AppendEntriesReply \(no\), \d+ times`, text)
	requireWarning(t, "", timeline, brokenFor(400*time.Millisecond, ignoresRejections))

	r := scenariotest.Play(t, cluster+timeline, brokenFor(time.Hour, ignoresRejections))
	require.Equal(t, "progress/follower-behind", r.ID)
	require.Empty(t, r.Deviations, "the failure replaces the warning")
}

func TestSlowSnapshotTransfer(t *testing.T) {
	const timeline = "  - {during: 2s..3s, crash: n3}\n  - {at: 2900ms, snapshot: n1}"
	text := requireWarning(t, "catch-up-slow", timeline, brokenFor(5*time.Second, ignores(raftdef.MsgInstallSnapshot)))
	require.Contains(t, text, "snapshot transfer of n3")
	requireWarning(t, "", timeline, brokenFor(400*time.Millisecond, ignores(raftdef.MsgInstallSnapshot)))
}

func TestSlowElection(t *testing.T) {
	const crash = "  - {during: 3s..9s, crash: n1}\n"
	long := brokenFor(6*time.Second, ignores(raftdef.MsgVoteReply))
	require.Contains(t, requireWarning(t, "election-slow", crash, long), "election among")
	requireWarning(t, "", crash+"  - {during: 3s..9s, crash: n2}", long)
	requireWarning(t, "", crash, brokenFor(time.Second, ignores(raftdef.MsgVoteReply)))
}

func TestFailedTransfer(t *testing.T) {
	const first, second = "  - {at: 2s, transfer: n2}\n", "  - {at: 4s, transfer: n3}\n"
	o := brokenFor(time.Hour, ignores(raftdef.MsgTimeoutNow))
	require.Contains(t, requireWarning(t, "transfer-fails", first+second, o), "n3 is sent TimeoutNow and asks for no vote")
	requireWarning(t, "", second, o)
	requireWarning(t, "", first+second+"  - {during: 4001ms..4100ms, pause: n3}", o)
	requireWarning(t, "", first+second+"  - {during: 3990ms..4s, partition: [[n1], rest]}", o)
	requireWarning(t, "transfer-fails", first+second+"  - {during: 3s..3010ms, partition: [[n1], rest]}", o)
	requireWarning(t, "", first+second+"  - {during: 3990ms..4s, partition: [[n1], rest]}\n"+
		"  - {during: 4001ms..6s, crash: n1}", o)
	requireWarning(t, "", first+second, scenarios.Options{})

	// Only n3 can win, and only at its second attempt.
	o = brokenFor(time.Hour, func(n *node, m *raftdef.Message) bool {
		return m.Kind == raftdef.MsgVoteReply && m.Term == 3 || m.Kind == raftdef.MsgPreVoteReply && n.ID != 3
	})
	require.Contains(t, requireWarning(t, "transfer-fails", first+second, o), "does not win the next term")
}

func TestTransferMayLoseToATimerWithTightSettings(t *testing.T) {
	f := scenariotest.Parse(t, `duration: 4s
cluster: {nodes: 9, heartbeat: 100ms}
network: {latency: 1ms..18ms, reorder: 20%}
timeline: [{at: 1s, transfer: follower}, {at: 2s, transfer: follower}, {at: 3s, transfer: follower}]`)
	for seed := range uint64(300) {
		r := f.Run(seed+1, scenarios.Options{})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	}
	// No timer explains a successor that does not campaign.
	s := scenariotest.Parse(t, "duration: 6s\nnetwork: {latency: 10ms, reorder: 1%}\n"+
		"timeline: [{at: 4s, transfer: follower}]").Scenario
	require.Equal(t, "progress/transfer-fails", runEdited(s, brokenFor(time.Hour, ignores(raftdef.MsgTimeoutNow))).ID)
}

func TestFailedActivityFailsTheBuiltInRaft(t *testing.T) {
	staysPut := brokenFor(time.Hour, ignores(raftdef.MsgTimeoutNow))
	for id, c := range map[string]struct {
		timeline string
		broken   scenarios.Options
	}{
		"progress/transfer-fails":         {"  - {at: 4s, transfer: n3}", staysPut},
		"progress/membership-change-slow": {"  - {at: 2s, join: n4}", scenarios.Options{Boot: bootReluctant}},
	} {
		t.Run(id, func(t *testing.T) {
			s := scenariotest.Parse(t, cluster+c.timeline).Scenario
			require.Equal(t, id, runEdited(s, c.broken).ID)
			waived := runEdited(s, c.broken, id)
			require.Equal(t, scenarios.Pass, waived.Verdict, waived.Line())
			require.Contains(t, waived.NotJudged, id+": the variant waives it")
		})
	}
}

// runEdited runs broken nodes in place of the built-in Raft. It changes the declaration, so it cannot run in parallel.
func runEdited(s *script.Scenario, broken scenarios.Options, waive ...string) scenarios.Result {
	own := raft.Variant()
	own.Name, own.Waive = "edited", append(own.Waive, waive...)
	variant.SetBuiltIn(own)
	defer variant.SetBuiltIn(raft.Variant())
	var edited verdict.Options
	verdict.SetBuiltIn(&edited, broken.Boot, nil)
	return verdict.Scenario("", s, s.Seeds[0].First, edited, nil)
}

// reluctant ignores membership changes before 7s.
type reluctant struct{ *node }

func (n reluctant) Reconfigure(c *nodeenv.Change) error {
	if n.Env.Now() < 7*time.Second {
		return nil
	}
	return n.Replica.Reconfigure(c)
}

func bootReluctant(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
	p, err := scenariotest.Breaking(node{}).Boot(id, env, o)
	n, _ := p.(*node)
	return reluctant{n}, err
}

func TestSlowMembershipChange(t *testing.T) {
	o := scenarios.Options{Boot: bootReluctant}
	require.Contains(t, requireWarning(t, "membership-change-slow", "  - {at: 2s, join: n4}", o), "n4")
	requireWarning(t, "", "  - {at: 6s, join: n4}", o)
	requireWarning(t, "", "  - {at: 2s, join: n4}\n  - {during: 3s..6s, crash: n4}", o)
}

func TestSlowDisksObstructLikeSlowLinks(t *testing.T) {
	f := scenariotest.Parse(t, cluster+"  - {during: 1s..2s, hold: {from: n1, to: n3}}\n")
	deaf := brokenFor(2500*time.Millisecond, func(n *node, _ *raftdef.Message) bool { return n.ID == 3 })
	for sync, warnings := range map[time.Duration]int{2 * time.Millisecond: 1, 10 * time.Millisecond: 0} {
		f.Scenario.Cluster.DiskSync.Max = sync
		require.Len(t, f.Run(1, deaf).Deviations, warnings, sync)
	}
}
