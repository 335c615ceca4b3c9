package integration_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/shrink"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

func load(t *testing.T, name string) scenarios.File {
	t.Helper()
	f, err := scenarios.Load("../testdata/" + name + ".yaml")
	require.NoError(t, err)
	return f
}

// ignoresSnapshots has nodes that drop every snapshot, so that the leader keeps sending it.
var ignoresSnapshots = scenariotest.Breaking(scenariotest.Broken{OnReceive: dropSnapshot})

func dropSnapshot(b *scenariotest.Broken, m *raftdef.Message) bool {
	if m.Kind == raftdef.MsgInstallSnapshot {
		b.Env.Log("cannot restore the snapshot")
	}
	return m.Kind == raftdef.MsgInstallSnapshot
}

// mentions maps an action to the words that identify it in an explanation.
var mentions = map[string]string{
	"crash": " crashes", "partition": "is partitioned into", "timeouts": "sets the election timeout",
	"timeout": "the scenario fires", "disk": "sets disk {", "apply": "applying an entry now takes",
	"hold": "are held back", "cut": "are cut off", "network": "sets network {", "pause": " pauses",
}

// The explanation names the cause and every fault that shrinking keeps. The shrunk scenario has the same cause, and
// passes without its timeline.
func TestExplanationAndShrinkingAgreeOnTheCause(t *testing.T) {
	tier.Require(t, tier.CI)
	scenario := func(timeline, expect, more string) scenarios.File {
		return scenariotest.Parse(t,
			"duration: 3s"+scenariotest.Clients+"timeline: ["+timeline+"]\nexpect: ["+expect+"]\n"+more)
	}
	const commits, five = `{during: 1500ms..2500ms, commits: ">= 1"}`, "cluster: {nodes: 5}\n"
	for name, c := range map[string]struct {
		file    scenarios.File
		seed    uint64
		options scenarios.Options
		cause   narrative.Cause
		says    string
		keeps   []string
	}{
		"split vote": {
			file: load(t, "cut-off"), seed: 35, cause: narrative.SplitVote, keeps: []string{"partition"},
			says: `because term 2 ended in a split vote between n1 and n5\n.* n1 and n3 voted for it`,
		},
		"long timeout": {
			file: load(t, "patient-survivor"), cause: narrative.StaleLog,
			keeps: []string{"timeouts", "partition", "crash"},
			says:  `\(n3's election timeout is 100s..120s\)\n.*waits for a leader`,
		},
		"no majority": {
			file:  scenario("{at: 1s, crash: majority}", commits, five),
			cause: narrative.NoMajority, says: "because no node could reach a majority", keeps: []string{"crash"},
		},
		"held messages": {
			file:  scenario("{during: 1s..3s, hold: {from: all, to: all}}", commits, ""),
			cause: narrative.NoMajority, says: "because no node could reach a majority", keeps: []string{"hold"},
		},
		"lost vote requests": {
			file: scenario("{at: 1s, crash: leader}, {at: 1s, cut: {from: all, to: all, messages: [RequestVote]}}",
				commits, ""),
			cause: narrative.NoWinner, says: "is a candidate in term .* only its own", keeps: []string{"crash", "cut"},
		},
		"outage at a random time": {
			file:  scenario("{at: 1s..1100ms, for: 1s, pause: all}", `{downtime: "< 800ms"}`, ""),
			cause: narrative.NoMajority, says: `reach a majority after 1.*is paused`, keeps: []string{"pause"},
		},
		"failover across regions": {
			file: scenario("{at: 1s..1100ms, crash: leader}", `{failover: "< 100ms"}`, five+
				"network: {regions: {us: [n1, n2, n3], eu: [n4, n5]}, links: [{between: [us, eu], latency: 12ms}]}"),
			cause: narrative.NoCampaign, says: `waits for a leader.* between us and eu`, keeps: []string{"crash"},
		},
		"slow links": {
			file: scenario("{at: 1s, network: {latency: 400ms, from: followers, to: leader}}",
				`{during: 1s..2s, latency: "< 300ms"}`, ""),
			cause: narrative.SlowLeader, says: `\{latency: 400ms\} for messages from n\d and n\d`,
			keeps: []string{"network"},
		},
		"slow disks": {
			file:  scenario("{at: 1s, disk: {sync: 2s}}", commits, ""),
			cause: narrative.SlowDisk, says: "waiting for disk syncs on n1, n2 and n3", keeps: []string{"disk"},
		},
		"slow state machine": {
			file:  scenario("{at: 1s, apply: 500ms, on: n2}", `{during: 1s..3s, lag: "< 10"}`, ""),
			cause: narrative.SlowApply, says: "because n2 has not applied all", keeps: []string{"apply"},
		},
		"snapshot loop": {
			file: scenario("{during: 500ms..1s, crash: follower}", "{replicas: identical}",
				"cluster: {snapshot_every: 5, pre_vote: true, check_quorum: true}"),
			options: ignoresSnapshots, cause: narrative.SnapshotLoop,
			says: `stuck in a snapshot loop.*what repeats.*logs repeatedly .*most recently: cannot restore the snapshot`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			seed := max(c.seed, 1)
			x := c.file.Explain(seed, c.options)
			require.Equal(t, c.cause, x.Cause, x.Text())
			require.Regexp(t, "(?s)"+c.says, x.Text())
			if testing.Short() && c.cause != narrative.SplitVote && c.cause != narrative.StaleLog {
				return
			}
			m, err := shrink.Shrink(c.file, seed, shrink.Options{Run: c.options})
			require.NoError(t, err)
			t.Logf("%s\n%s", x.Text(), m.Format())
			require.Equal(t, 3, m.Scenario.Cluster.Nodes)
			require.Less(t, m.Result.Events, c.file.Run(seed, c.options).Events)
			shrunk := scenarios.File{Path: name, Scenario: m.Scenario}
			y := shrunk.Explain(m.Result.Seed, c.options)
			require.Equal(t, c.cause, y.Cause)
			var verbs []string
			for _, e := range m.Scenario.Timeline {
				verb := e.Action.Verb()
				verbs = append(verbs, verb)
				require.Zero(t, e.Trigger.Spread)
				require.Contains(t, mentions, verb)
				require.Contains(t, x.Text(), mentions[verb])
				require.Contains(t, y.Text(), mentions[verb])
			}
			require.Subset(t, verbs, c.keeps)
			if c.keeps != nil {
				m.Scenario.Timeline = []script.Entry{}
				faultless := shrunk.Run(m.Result.Seed, c.options)
				require.True(t, faultless.NotReproduced(), faultless.Line())
			}
		})
	}
}
