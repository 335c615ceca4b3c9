package server_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/hosts/server/project"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// secondLeaderCutOff isolates the leader of the group on port 7100, and splits its four followers into pairs.
const secondLeaderCutOff = `
duration: 6s
cluster: {nodes: 5}
timeline: [{during: 2s..5s, partition: ["leader(7100)", random(2), rest]}]
expect: [{always: safety}]
`

func TestGroupsOnPorts(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI)
	file := build(t, "elector")
	two := electorFile + "election_timeout: 300ms..600ms\nprocesses: {second: {command: [./elector, -port=7100]}}\n"
	under, summary, err := project.OpenContext(t.Context(), file(two))
	require.NoError(t, err)
	require.Contains(t, strings.Join(summary, "\n"), "the ports show 2 Raft groups, which are checked separately: 7000")
	requireVerdict(t, scenarios.Pass, scenariotest.Play(t, secondLeaderCutOff, scenarios.Options{Subject: under}))

	broken := open(t, file(strings.Replace(two, "-port=7100", "-port=7100, -bug=minority", 1)))
	r := scenariotest.Play(t, secondLeaderCutOff, broken)
	require.Equal(t, "election-safety", r.Property, r.Line())
	require.Equal(t, "7100", r.Fields.RaftGroup)

	_, err = project.Open(file(two + "primary_group: 7200\n"))
	require.ErrorContains(t, err, `is "7200", but the groups of elector are [7000, 7100]`)
}

func TestRulesAndAuditInSecondaryGroup(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI)
	file := build(t, "elector")
	two := electorFile + "election_timeout: 300ms..600ms\nprocesses: {second: {command: [./elector, -port=7100]}}\n"
	expecting := func(want string) string { return "duration: 2s\ncluster: {nodes: 4}\nexpect: [" + want + "]\n" }
	withBug := func(bug string) scenarios.Options {
		return open(t, file(strings.Replace(two, "-port=7100", "-port=7100, -bug="+bug, 1)))
	}
	correct := open(t, file(two))
	r := scenariotest.Play(t, expecting("{rule: majority-elects}"), correct)
	requireVerdict(t, scenarios.Pass, r)
	require.Contains(t, r.Rules[0].Counts(), "in group 7100")

	var view *observe.GroupView
	candidates := map[raftdef.NodeID]bool{}
	correct.Observe = func(run *verdict.Run) {
		if view == nil && run.Now() > 2*time.Second {
			view = run.Watch().ViewGroup("7100", func(m *wire.Message, _ bool) {
				if m.Kind == wire.Vote {
					candidates[m.From] = true
				}
			})
		}
	}
	requireVerdict(t, scenarios.Pass, scenariotest.Play(t, expecting("{audit: all, without: [crash]}"), correct))
	require.Len(t, candidates, 3, "the audit makes every follower show its state")

	r = scenariotest.Play(t, expecting("{rule: majority-elects}"), withBug("minority"))
	require.Equal(t, "election-safety/minority-leader", r.ID, r.Line())
	require.Equal(t, "7100", r.Fields.RaftGroup)

	r = scenariotest.Play(t, expecting("audit"), withBug("forget"))
	require.Equal(t, "durable-promises", r.Property, r.Line())
	require.Equal(t, "7100", r.Fields.RaftGroup)
}

// In loggingGroups, each group has a leader in term 1. The node ROGUE is a second leader of group b.
const loggingGroups = `name: groups
command: [/bin/sh, -c, 'sleep 1; case {id} in 1) echo a leads 1;; 2|ROGUE) echo b leads 1;; esac; sleep 99']
wire: none
log: {leader: '(?P<group>\w+) leads (?P<term>\d+)'}
`

func TestGroupsInLogs(t *testing.T) {
	t.Parallel()
	file := build(t, "elector")
	const scenario = `
duration: 3s
cluster: {nodes: 4}
timeline: [{during: 2s..2500ms, pause: leader(b)}]
expect: [{always: election-safety}]
`
	var log []string
	o := open(t, file(strings.Replace(loggingGroups, "ROGUE", "9", 1)))
	o.Log = func(_ time.Duration, _ raftdef.NodeID, line string) { log = append(log, line) }
	r := scenariotest.Play(t, scenario, o)
	require.NotEqual(t, "election-safety", r.Property, r.Line())
	require.Regexp(t, `pause \[n2\]`, strings.Join(log, "\n"))

	r = scenariotest.Play(t, scenario, open(t, file(strings.Replace(loggingGroups, "ROGUE", "4", 1))))
	require.Contains(t, r.Line(), "in group b, n2 and n4 both lead term 1")
}
