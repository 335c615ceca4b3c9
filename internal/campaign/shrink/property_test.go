package shrink_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/shrink"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// lacking returns a scenario without the entries of one verb.
func lacking(t *testing.T, sc *script.Scenario, verb string) scenarios.File {
	t.Helper()
	less := *sc
	less.Timeline = slices.DeleteFunc(slices.Clone(sc.Timeline), func(e script.Entry) bool {
		return e.Action.Verb() == verb
	})
	return parse(t, string(script.Format(&less)))
}

// requireCause checks that a minimum has the original's code, and has it only because of its entries of one verb.
func requireCause(t *testing.T, original scenarios.Result, m *shrink.Minimum, verb string, o scenarios.Options) {
	t.Helper()
	text := string(m.Format())
	require.NotEmpty(t, original.Code, original.Line())
	less := lacking(t, m.Scenario, verb)
	require.Less(t, len(less.Scenario.Timeline), len(m.Scenario.Timeline), "no %s is left:\n%s", verb, text)
	for seed := range m.Seeds.All() {
		res := parse(t, text).Run(seed, o)
		require.Equal(t, original.Property+"/"+original.Code, res.Property+"/"+res.Code, text)
		res = less.Run(seed, o)
		require.NotEqual(t, original.Code, res.Code, "it also fails without the %s:\n%s", verb, text)
	}
}

func TestBrokenLinkIsKept(t *testing.T) {
	text, err := os.ReadFile("testdata/one-broken-link.yaml")
	require.NoError(t, err)
	f := parse(t, string(text))
	m, err := shrink.Shrink(f, 3, shrink.Options{})
	require.NoError(t, err)
	requireCause(t, f.Run(3, scenarios.Options{}), m, "cut", scenarios.Options{})
	require.Equal(t, 3, m.Scenario.Cluster.Nodes)
	require.Greater(t, m.Result.Elections, uint64(1), "a leader is deposed:\n%s", m.Format())
	require.Contains(t, string(m.Format()), "# It fails with every seed that was tried.\n", "n3 still leads first")

	m = shrinkFirstFailure(t, string(lacking(t, f.Scenario, "timeout").Source))
	require.Contains(t, string(m.Format()), "# As in the original run, the failure needs: cut.\n")
	require.NotRegexp(t, "is necessary|passes without", string(m.Format()), "the header says that only once")
}

// For every expectation, scenarios are generated with one fault that breaks it, among actions that do not.
func TestShrinkingKeepsTheCause(t *testing.T) {
	tier.Require(t, tier.CI)
	faults := []struct{ verb, action string }{
		{"crash", "crash: %s"}, {"pause", "pause: %s"}, {"partition", "partition: [%s, rest]"},
		{"cut", "cut: {from: %s, to: all}"}, {"hold", "hold: {from: %s, to: all}"},
	}
	noise := []string{"snapshot: n2", "burst: 3", "clock: {drift: 1%}, on: n3", "disk: {sync: 1ms..2ms}, on: n2"}
	// A leader that ignores rejections never repairs the log of its predecessor.
	neverRepairs := scenariotest.Breaking(scenariotest.Broken{OnReceive: func(_ *scenariotest.Broken, m *raftdef.Message) bool {
		return m.Kind == raftdef.MsgAppendReply && !m.AppendReply.Success
	}})
	// A leader that answers reads from its own store serves stale ones once it has been replaced.
	readsLocally := scenariotest.Breaking(scenariotest.Broken{OnRequest: func(b *scenariotest.Broken, c nodeenv.ClientID, q *kv.Request) bool {
		if q.Op != kv.Get || b.Core().Role() != raftdef.Leader {
			return false
		}
		value := b.Store().Get(q.Key)
		b.Env.Answer(c, &nodeenv.Response{Session: q.Session, Seq: q.Seq, Status: kv.OK, Result: kv.Result{Value: value}})
		return true
	}})
	for _, test := range []struct {
		name, expect, target, extra string
		options                     scenarios.Options
	}{
		{name: "too many", expect: `{during: 1s..3s, elections: "== 0"}`},
		{name: "too few", expect: `{during: 1250ms..1350ms, commits: ">= 1"}`},
		{name: "leader elected", expect: "{by: 2s, leader: elected}", target: "[n1, n2, n3]"},
		{name: "named leader", expect: "{during: 1s..3s, leader: n1}"},
		{name: "leader within", expect: "{leader: elected, within: {terms: 1}, of: timeout}", target: "[n1, n2]",
			extra: "{at: 1300ms, timeout: n3}"},
		{name: "history", expect: "{history: linearizable}", options: scenariotest.Only(readsLocally)},
		{name: "members", expect: "{by: 2s, members: [n1, n2, n3, n4]}", target: "[n1, n2]", extra: "{at: 1300ms, join: n4}"},
		{name: "lag", expect: `{by: 2s, lag: "<= 5"}`, target: "n2"},
		{name: "leaderless", expect: `{leaderless: "< 50ms"}`},
		{name: "failover", expect: `{failover: "< 50ms"}`},
		{name: "downtime", expect: `{downtime: "< 100ms"}`},
		{name: "latency", expect: `{latency: {max: "< 100ms"}}`},
		{name: "replicas", expect: "{replicas: identical}", options: neverRepairs},
		{name: "liveness", expect: "{liveness: {within: 2s}}", options: neverRepairs},
	} {
		t.Run(test.name, func(t *testing.T) {
			random := rand.New(rand.NewPCG(1, uint64(len(test.expect))))
			want, shrunk := 4, 0
			if testing.Short() {
				want = 1
			}
			for attempt := 0; shrunk < want; attempt++ {
				require.Less(t, attempt, 200, "too few generated scenarios fail")
				fault, seed := faults[random.IntN(len(faults))], random.Uint64N(1000)
				f := parse(t, fmt.Sprintf(`
name: generated
duration: 3s
cluster: {nodes: 3}
clients: {count: 2, rate: 20/s, keys: 1, mix: {put: 70%%, get: 30%%}, timeout: 200ms, probe_stale: %t}
timeline: [{at: 0s, timeout: n1}, {at: %dms, %s}, {during: %dms..%dms, %s}, %s]
expect: [%s]`, test.name == "history", 500+random.IntN(2000), noise[random.IntN(len(noise))],
					1100+random.IntN(100), 2300+random.IntN(400),
					fmt.Sprintf(fault.action, cmp.Or(test.target, "n1")), test.extra, test.expect))
				original := f.Run(seed, test.options)
				if original.Verdict != scenarios.Violation ||
					lacking(t, f.Scenario, fault.verb).Run(seed, test.options).Verdict != scenarios.Pass {
					continue
				}
				m, err := shrink.Shrink(f, seed, shrink.Options{Run: test.options, Runs: 600})
				require.NoError(t, err)
				requireCause(t, original, m, fault.verb, test.options)
				shrunk++
			}
		})
	}
}
