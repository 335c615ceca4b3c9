package bench_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/internal/util/cputime"
	"raftsim/scenarios"
)

// actionLoads has a timeline for each action, with as many nodes and links as it can involve. A name starts with the
// action's key.
var actionLoads = [][2]string{
	{"crash", "{during: 1s..2s, crash: all}"},
	{"restart", "{at: 1s, crash: minority}, {at: 2s, restart: all}"},
	{"pause", "{during: 1s..3s, pause: majority}"},
	{"wipe", "{at: 1s, wipe: minority}"},
	{"partition", "{during: 1s..3s, partition: [minority, minority, rest]}"},
	{"partition-partial", "{during: 1s..3s, partition: [[n1, minority], [n1, rest]]}"},
	{"cut", "{during: 1s..3s, cut: {from: all, to: all}}"},
	{"cut-messages", "{during: 0s..3s, cut: {messages: RequestVoteReply}}"},
	{"cut-clients", "{during: 1s..3s, cut: {from: clients}}"},
	{"hold", "{during: 0s..3s, hold: {from: all, to: all}}"},
	{"hold-messages", "{during: 1s..3s, hold: {messages: AppendEntriesReply}}"},
	{"heal", "{at: 1s, cut: {from: all, to: all}}, {at: 2s, heal: all}"},
	{"network", "{during: 1s..3s, network: {loss: 20%, duplicate: 20%, reorder: 20%, from: all}}"},
	{"timeouts", "{during: 1s..3s, timeouts: {election: 30ms..90ms}}"},
	{"timeout", "{repeat: 10, every: 200ms, timeline: [{at: 1s, timeout: all}]}"},
	{"timers", "{during: 1s..3s, timers: {late: 0s..200ms}}"},
	{"clock", "{during: 1s..3s, clock: {drift: 20%, jump: 1s}}"},
	{"disk", "{during: 1s..3s, disk: {sync: 50ms, crash: 20}}"},
	{"join", "{at: 1s, join: [n{joiner}]}"},
	{"remove", "{at: 1s, remove: minority}"},
	{"transfer", "{repeat: 10, every: 200ms, timeline: [{at: 1s, transfer: follower}]}"},
	{"snapshot", "{repeat: 10, every: 200ms, timeline: [{at: 1s, snapshot: all}]}"},
	{"burst", "{at: 1s, burst: 200}"},
	{"apply", "{during: 1s..3s, apply: 100ms}"},
	{"await", "{at: 0s, await: {name: never, event: compact}}"},
	{"configure", "{at: 0s, configure: {pre_vote: true, check_quorum: true}}, {during: 1s..3s, crash: leader}"},
}

func actionScenario(tb testing.TB, timeline string, nodes int) scenarios.File {
	tb.Helper()
	f, err := scenarios.Parse("action.yaml", fmt.Appendf(nil,
		"name: action\nduration: 4s\ncluster: {nodes: %d}\nclients: {count: 2}\ntimeline: [%s]",
		nodes, strings.ReplaceAll(timeline, "{joiner}", fmt.Sprint(nodes+1))))
	require.NoError(tb, err)
	return f
}

// BenchmarkActions reports the CPU time per event of each action with 5 and 50 nodes, and their ratio, which should
// stay below 3. It compares the fastest runs, which other load on the machine affects least.
func BenchmarkActions(b *testing.B) {
	for _, load := range actionLoads {
		b.Run(load[0], func(b *testing.B) {
			files := []scenarios.File{actionScenario(b, load[1], 5), actionScenario(b, load[1], 50)}
			var costs [2][]float64
			for b.Loop() {
				for i, f := range files {
					start := cputime.Used()
					r := f.Run(1, scenarios.Options{})
					costs[i] = append(costs[i], float64(cputime.Used()-start)/float64(r.Events))
					require.Equal(b, scenarios.Pass, r.Verdict, r.Detail)
				}
			}
			small, large := slices.Min(costs[0]), slices.Min(costs[1])
			b.ReportMetric(small, "ns/event@5")
			b.ReportMetric(large, "ns/event@50")
			b.ReportMetric(large/small, "ratio")
		})
	}
}

func TestEveryActionIsBenchmarked(t *testing.T) {
	covered := []string{"run", "stop", "upgrade", "move"} // these need a server, whose own work dominates
	for _, load := range actionLoads {
		actionScenario(t, load[1], 5)
		if !strings.Contains(load[0], "-") {
			covered = append(covered, load[0])
		}
	}
	require.ElementsMatch(t, script.VerbsWith(0), covered, "each action needs a line in actionLoads")
}
