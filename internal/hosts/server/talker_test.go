package server_test

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/server/project"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

const (
	talkerFile = `name: talker
command: [./talker]
peer: "{ip}:7000"
size: 3
election_timeout: 300ms..670ms
skip_faults: [crash]
env: {ME: "{ip}:7000", PEERS: "{others}"}
`
	talkerClient = `client:
  {guess: false, writes: early, http: {write: {url: "http://{ip}:7000/put/{key}", body: "{value}"}}}
`
	idleCluster = "duration: 2s\nclients: {count: 0}\nexpect: [{by: end, leader: elected}]"
	// manyKeys reaches the keys that trigger the flag -on-write.
	manyKeys = "duration: 4s\nclients: {count: 4, keys: 50, rate: 20/s}\n"
)

var suggestion = regexp.MustCompile("add `(wire: [^`]*)`")

// eachSeed checks the runs of a scenario.
func eachSeed(t *testing.T, scenario string, o scenarios.Options, check func(scenarios.Result)) {
	t.Helper()
	for seed := range nativetest.Seeds(t) {
		check(scenariotest.Parse(t, scenario).Run(seed, o))
	}
}

func requireAllPass(t *testing.T, scenario string, o scenarios.Options) {
	t.Helper()
	eachSeed(t, scenario, o, func(r scenarios.Result) { requireVerdict(t, scenarios.Pass, r) })
}

func TestSeparateHeartbeats(t *testing.T) {
	t.Parallel()
	file := build(t, "talker")
	t.Run("a heartbeat that only the winner sends is assumed to be the leader's", func(t *testing.T) {
		under, notes, err := project.OpenContext(t.Context(), file(talkerFile+talkerClient))
		require.NoError(t, err)
		require.Contains(t, strings.Join(notes, "\n"), "/heartbeat is taken for the leader's heartbeat")
		requireAllPass(t, idleCluster, scenarios.Options{Subject: under})
	})
	t.Run("an unknown method is named with a line that works, unless the nodes are silent", func(t *testing.T) {
		o, line := open(t, file(talkerFile+talkerClient), "-beat=ping"), ""
		eachSeed(t, idleCluster, o, func(r scenarios.Result) {
			requireVerdict(t, scenarios.Error, r)
			require.Contains(t, r.Detail, "cannot classify the message /ping {Term, ServerID}")
			line = suggestion.FindStringSubmatch(r.Detail)[1]
		})
		requireAllPass(t, idleCluster, open(t, file(talkerFile+talkerClient+line), "-beat=ping"))

		const halts = "duration: 4s\nclients: {count: 4, keys: 50, rate: 0/s}\ntimeline: [{at: 2s, burst: 8}]\n" +
			"expect: [{liveness: {within: 3s}}]"
		o = open(t, file(talkerFile+talkerClient), "-beat=ping", "-on-write=halt")
		eachSeed(t, halts, o, func(r scenarios.Result) { require.Equal(t, "progress/no-campaign", r.ID, r.Line()) })
	})
}

func TestUnclassifiedMessagesInOtherSituations(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := build(t, "talker")
	t.Run("the start-up check does not blame the server for an unknown method", func(t *testing.T) {
		_, err := project.Open(file(talkerFile), "-beat=ping")
		require.ErrorContains(t, err, "cannot tell whether talker works")
		require.NotContains(t, err.Error(), "no leader has sent")
		open(t, file(talkerFile+suggestion.FindStringSubmatch(err.Error())[1]), "-beat=ping")
	})
	t.Run("the start-up check blames a server whose nodes do not connect", func(t *testing.T) {
		_, err := project.Open(file(strings.Replace(talkerFile, "{others}", "nowhere:1,nowhere:2", 1)))
		require.ErrorContains(t, err, "talker does not work without faults")
	})
	t.Run("the heartbeats of followers are no leader's, and excuse no silence", func(t *testing.T) {
		o := open(t, file(talkerFile+talkerClient), "-gossip", "-beat=append_entries", "-on-write=halt")
		requireAllPass(t, idleCluster, o)
		eachSeed(t, manyKeys+"expect: [{liveness: {within: 3s}}]", o, func(r scenarios.Result) {
			require.Equal(t, "progress/no-campaign", r.ID, r.Line())
		})
	})
	t.Run("an unknown method excuses no failure that other evidence shows", func(t *testing.T) {
		o := open(t, file(talkerFile+talkerClient), "-beat=ping")
		for want, scenario := range map[string]string{
			"timing/latency": "duration: 2s\nclients: {count: 1}\nexpect: [{during: 0s..1s, latency: '< 1ms'}]",
			"leader-elected/never-elected": "duration: 5s\ntimeline: [{at: 2s, pause: all}]\n" +
				"expect: [{by: 4s, leader: elected}]",
		} {
			eachSeed(t, scenario, o, func(r scenarios.Result) { require.Equal(t, want, r.ID, r.Line()) })
		}
	})
	t.Run("a heartbeat that leaders share with followers leaves the clients' results", func(t *testing.T) {
		o, line := open(t, file(talkerFile+talkerClient), "-gossip"), ""
		eachSeed(t, idleCluster, o, func(r scenarios.Result) {
			requireVerdict(t, scenarios.Error, r)
			line = suggestion.FindStringSubmatch(r.Detail)[1]
		})
		requireAllPass(t, manyKeys, open(t, file(talkerFile+talkerClient+line), "-gossip"))
	})
}

// The nodes stop leading and campaigning, and only ping each other, until a much later write wakes them.
func TestElectionThatAClientCausesRefutesNoStall(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	const dozes = "duration: 4s\nclients: {count: 4, keys: 50, rate: 0/s}\ntimeline: [{at: 2s, burst: 8}]"
	o := open(t, build(t, "talker")(talkerFile+talkerClient), "-beat=append_entries", "-on-write=doze")
	eachSeed(t, dozes, o, func(r scenarios.Result) {
		requireVerdict(t, scenarios.Error, r)
		require.Regexp(t, "/ping.*no node acts as leader", r.Detail)
	})
}

// In a rotation, the node whose turn it is to be cut off is always the latest leader, as it can be with several groups.
func TestStartupCheckEndsWhileLeadersRotate(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	text := strings.Replace(talkerFile, "election_timeout: 300ms..670ms\n", "", 1)
	_, notes, err := project.OpenContext(ctx, build(t, "talker")(text), "-rotate")
	require.NoError(t, err)
	require.Contains(t, strings.Join(notes, "\n"), "assuming an election timeout")
}

func TestForwardingLoops(t *testing.T) {
	t.Parallel()
	file := build(t, "talker")
	for _, c := range []struct {
		flags string
		// burst is the number of writes, and nodes the length of the loop, or 0.
		burst, nodes int
		again        string
		tier         tier.Tier
	}{
		{flags: "-on-write=to-self -h2c", burst: 3, nodes: 1},
		{flags: "-on-write=to-self", burst: 3, nodes: 1, tier: tier.CI},
		{flags: "-on-write=in-pair", burst: 1, nodes: 2, tier: tier.CI},
		{flags: "-on-write=in-pair -timeout=100ms", burst: 3, nodes: 2, tier: tier.CI},
		{flags: "-on-write=in-ring -h2c", burst: 3, nodes: 3, tier: tier.CI},
		{flags: "-on-write=once", burst: 400, again: ", {at: 3s, burst: 400}", tier: tier.CI},
		{flags: "-on-write=chat", burst: 3, tier: tier.CI},
		{flags: "-on-write=chat -redial", burst: 1, tier: tier.CI},
		{flags: "-on-write=poll -h2c", burst: 1, tier: tier.CI},
		{flags: "-on-write=leak", burst: 400, again: ", {at: 3s, burst: 400}", tier: tier.CI},
	} {
		t.Run(c.flags, func(t *testing.T) {
			tier.Require(t, c.tier)
			o := open(t, file(talkerFile+talkerClient), strings.Fields(c.flags)...)
			scenario := fmt.Sprintf("duration: 30s\nclients: {count: %d, keys: 1000000, rate: 0/s}\n"+
				"timeline: [{at: 2s, burst: %[1]d}%s]", c.burst, c.again)
			if c.nodes == 0 {
				requireAllPass(t, strings.Replace(scenario, "30s", "4s", 1), o)
				return
			}
			eachSeed(t, scenario, o, func(r scenarios.Result) {
				require.Equal(t, "progress/forwarding-loop", r.ID, r.Line())
				require.Len(t, r.Nodes, c.nodes, r.Line())
				if c.nodes == 2 {
					require.Equal(t, []raftdef.NodeID{1, 2}, r.Nodes)
				}
			})
		})
	}
}
