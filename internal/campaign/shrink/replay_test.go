package shrink_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/shrink"
	"raftsim/internal/explain"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// accountOf returns the default explanation of a failing run, as replay prints it.
func accountOf(t *testing.T, f scenarios.File, seed uint64, o scenarios.Options) *scenarios.Explanation {
	t.Helper()
	r := f.Run(seed, o)
	again := f.Again(&r, o).Replay
	require.True(t, again.Violated(), r.Line())
	explain.SetNeeds(again, shrink.FindNeeds(f, &r, o))
	return new(explain.Account(again))
}

const ledByN1 = "name: x\nduration: 3s\ntimeline:\n- {at: 0s, timeout: n1}\n"

func TestRemovalDecidesWhetherTheScenarioIsTheCause(t *testing.T) {
	// No follower gets a vote after term 1, so the leader's crash reveals a bug.
	noFailover := scenariotest.Breaking(scenariotest.Broken{
		OnReceive: func(_ *scenariotest.Broken, m *raftdef.Message) bool {
			return m.Kind == raftdef.MsgRequestVote && m.Term > 1
		},
	})
	const leader, three = "expect: {by: 3s, leader: elected}", "cluster: {nodes: 3}\n"
	for _, c := range []struct {
		name, rest, needs string
		o                 scenarios.Options
		blamed            bool
	}{
		{name: "lost majority", rest: "- {at: 1s, crash: [n1, n2]}\n" + three + leader,
			needs: "`crash` in line 5", blamed: true},
		{name: "late majority", rest: "- {during: 500ms..2500ms, crash: [n1, n2]}\n" + three +
			"clients: {count: 1, rate: 20/s}\nexpect: {downtime: '< 1s'}", needs: "`crash` in line 5", blamed: true},
		{name: "cut replica", rest: "- {at: 1s, partition: [[n3], rest]}\ncluster: {nodes: 3, pre_vote: true}\n" +
			"clients: {count: 1, rate: 20/s}\nexpect: {replicas: identical}", needs: "`partition` in line 5", blamed: true},
		{name: "slow disks", rest: "cluster: {nodes: 3, disk_sync: 400ms}\nexpect: {by: 700ms, leader: elected}",
			needs: "`disk_sync` under `cluster`", blamed: true},
		{name: "bug", rest: "- {at: 1s, crash: n1}\n" + three + leader, o: noFailover, needs: "`crash` in line 5"},
		{name: "bug without an expectation", rest: "- {at: 1s, crash: n1}\n" + three, o: noFailover,
			needs: "`crash` in line 5"},
		{name: "no fault", rest: "- {at: 1s, crash: n3}\n" + three + "expect: {terms: '> 99'}", needs: "no fault"},
	} {
		t.Run(c.name, func(t *testing.T) {
			x := accountOf(t, parse(t, ledByN1+c.rest), 1, c.o)
			require.Regexp(t, "needs:\n.*"+regexp.QuoteMeta(c.needs), x.Text())
			require.Equal(t, c.blamed, narrative.BlamesScenario(&x.Diagnosis), x.Text())
		})
	}
}

func TestAccountShowsTheJoinAndTheSnapshotThatALagNeeds(t *testing.T) {
	x := accountOf(t, parse(t, ledByN1+`- {at: 2s, join: {nodes: n4, as: learner}}
cluster: {nodes: 3, snapshot_every: 10, snapshot_chunk: 2KiB, pre_vote: true}
network:
  regions: {near: [n1, n2, n3], far: [n4]}
  links: [{between: [near, far], bandwidth: 32KiB/s}]
clients: {count: 1, rate: 20/s, keys: 100, value_size: 1KiB, mix: {put: 100%}}
expect: {during: 2500ms..3s, lag: "< 10"}`), 1, scenarios.Options{})
	require.Regexp(t, `\.yaml:\d+: expected a lag`, x.Summary)
	require.Contains(t, x.Text(), "`join` in line 5, and `bandwidth` in the settings under `network`")
	require.Regexp(t, "n4 receives InstallSnapshot .*; its first message arrived at", x.Text())
}

func TestAccountShowsANeededFaultOfALongTimeline(t *testing.T) {
	text := ledByN1 + "- {at: 300ms, transfer: n2}\n"
	for i := range 12 {
		text += fmt.Sprintf("- {at: %dms, snapshot: n1}\n", 500+10*i)
	}
	text += "- {at: 1s, crash: n2}\ncluster: {nodes: 3}\nexpect: {during: 1s..3s, elections: 0}"
	f, transfer := parse(t, text), "asked to transfer leadership to n2"
	require.Regexp(t, "(?s)"+transfer+".*n2 crashes", accountOf(t, f, 1, scenarios.Options{}).Text())
	untested := f.Explain(1, scenarios.Options{})
	require.NotContains(t, fmt.Sprint(untested.Lines), transfer, "only the removal shows that it matters")
}

func TestAccountOfATotalShowsEachOutageThatItNeeds(t *testing.T) {
	text := ledByN1 + "- {during: 200ms..1500ms, crash: all}\n- {during: 2s..2700ms, pause: all}\n" +
		`expect: {leaderless: "< 1950ms"}`
	x := accountOf(t, parse(t, text), 1, scenarios.Options{})
	require.Regexp(t, "(?s)n1 crashes.*n1 pauses", fmt.Sprint(x.Lines))
}

func TestAccountOfAStaleReadShowsItsPartition(t *testing.T) {
	f, err := scenarios.Load("lease-beyond-bound")
	require.NoError(t, err)
	shown := 0
	for seed := uint64(1); seed <= 9; seed++ {
		if f.Run(seed, scenarios.Options{}).Property != "" {
			x := accountOf(t, f, seed, scenarios.Options{})
			require.Regexp(t, "(?s)clock runs 50% slow.*the network is partitioned", x.Text())
			require.True(t, narrative.BlamesScenario(&x.Diagnosis))
			shown++
		}
	}
	require.Positive(t, shown)
}

func TestAccountEndsWithTheOutage(t *testing.T) {
	x := accountOf(t, parse(t, ledByN1+`- {during: 500ms..1500ms, crash: [n1, n2]}
- {at: 2900ms, snapshot: all}
cluster: {nodes: 3}
clients: {count: 1, rate: 20/s}
expect: {downtime: "< 1s"}`), 1, scenarios.Options{})
	require.Contains(t, x.Text(), "each of n1 and n2 is down")
	require.NotContains(t, x.Text(), "snapshot")
}

func TestStallNamesOnlyALimitedLink(t *testing.T) {
	deaf := scenariotest.Breaking(scenariotest.Broken{OnReceive: func(_ *scenariotest.Broken, m *raftdef.Message) bool {
		return m.Kind == raftdef.MsgAppendEntries && m.To == 3 && len(m.Append.Entries) > 0
	}})
	const format = ledByN1 + "cluster: {nodes: 3, pre_vote: true}\n" + // n3 must not depose n1
		"network: {links: [{between: [n1, %s], bandwidth: 1MiB/s}]}"
	r := parse(t, fmt.Sprintf(format, "n3")).Run(1, deaf)
	require.Contains(t, r.Detail, "; the link from n1 to n3 has a bandwidth of 1048576 bytes per second")
	r = parse(t, fmt.Sprintf(format, "n2")).Run(1, deaf)
	require.Equal(t, "progress", r.Property)
	require.NotContains(t, r.Detail, "bandwidth")
}

func TestOutageHasNoLaterRoundOfANeededLine(t *testing.T) {
	x := accountOf(t, parse(t, `name: x
duration: 9s
cluster: {nodes: 3, pre_vote: true}
clients: {count: 1}
timeline:
- {at: 0s, timeout: n1}
- {repeat: 3, every: 3s, timeline: [{during: 1s..1500ms, pause: n2}]}
- {during: 900ms..2s, crash: n3}
expect: {downtime: "< 300ms"}`), 1, scenarios.Options{})
	require.Contains(t, x.Text(), "`pause` in line 7")
	require.Equal(t, 1, strings.Count(x.Text(), "n2 pauses"), x.Text())
}
