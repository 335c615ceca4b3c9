package progress_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

var (
	pairsFrom  = flag.Uint64("pairs-from", 1, "first seed of TestAbsentMinoritiesGetTheSameVerdict")
	pairsCount = flag.Uint64("pairs-count", 36, "number of seeds of TestAbsentMinoritiesGetTheSameVerdict")
)

// dropping returns nodes that ignore some messages after a second.
func dropping(unwanted func(*raftdef.Message) bool) scenarios.Options {
	return scenariotest.Breaking(scenariotest.Broken{OnReceive: func(b *scenariotest.Broken, m *raftdef.Message) bool {
		return b.Env.Now() > time.Second && unwanted(m)
	}})
}

func droppingKind(kind raftdef.MessageKind) scenarios.Options {
	return dropping(func(m *raftdef.Message) bool { return m.Kind == kind })
}

// onlyN1Campaigns has followers that never time out.
var onlyN1Campaigns = scenarios.Options{
	Boot: func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		if id != 1 {
			o.Timeouts.ElectionMin, o.Timeouts.ElectionMax = time.Hour, time.Hour
		}
		return scenariotest.Breaking(scenariotest.Broken{}).Boot(id, env, o)
	},
}

// A quorum cannot tell why it hears nothing from the other nodes, so the verdict must not depend on that.
func TestAbsentMinoritiesGetTheSameVerdict(t *testing.T) {
	t.Parallel()
	subjects := []scenarios.Options{
		scenariotest.Breaking(scenariotest.Broken{}), onlyN1Campaigns, stopsServing(kv.Put, true),
		droppingKind(raftdef.MsgVoteReply), droppingKind(raftdef.MsgAppendReply),
		dropping(func(m *raftdef.Message) bool { return len(m.Append.Entries) > 0 }),
	}
	stalls := map[bool]uint64{}
	for seed := *pairsFrom; seed < *pairsFrom+*pairsCount; seed++ {
		random, which := rand.New(rand.NewPCG(seed, 0)), int(seed)%len(subjects)
		pick := func(from ...string) string { return from[random.IntN(len(from))] }
		size := 3 + random.IntN(3)
		var names []string
		for _, i := range random.Perm(size) {
			names = append(names, fmt.Sprintf("n%d", i+1))
		}
		away := 1 + random.IntN((size-1)/2)
		nodes := strings.NewReplacer("FEW", strings.Join(names[:away], ", "), "MOST", strings.Join(names[away:], ", "))
		o, clients := subjects[which], "clients: {count: 2, rate: 10/s, timeout: 200ms, mix: {put: 100%}}"
		switch random.IntN(4) {
		case 0:
			o = scenariotest.Hiding(o)
		case 1:
			clients = ""
		}
		head := fmt.Sprintf("duration: 3s\ncluster: {nodes: %d, pre_vote: %s, check_quorum: %s}\nnetwork: {latency: %s}\n"+
			"%s\ntimeline:\n- {at: 0s, timeout: n1}\n- {at: %dms, ", size, pick("true", "false"), pick("true", "false"),
			pick("1ms", "1ms..10ms", "20ms..30ms"), clients, 1000+random.IntN(500))
		stalled := func(fault string) (bool, string) {
			text := head + nodes.Replace(fault) + "}"
			r := scenariotest.Parse(t, text).Run(seed, o)
			about := fmt.Sprintf("seed %d\n%s\n%s", seed, text, r.Line())
			assert.Empty(t, r.Excused(), about)
			assert.True(t, which > 0 || r.Verdict == scenarios.Pass, about)
			return slices.ContainsFunc(r.Split(), func(r scenarios.Result) bool { return r.Property == script.Progress }), about
		}
		want, crashed := stalled("crash: [FEW]")
		stalls[want]++
		for _, fault := range []string{"partition: [[FEW], rest]", pick(
			"pause: [FEW]", "cut: {from: [FEW], to: [MOST]}", "network: {loss: 100%}, on: [FEW]",
		)} {
			got, other := stalled(fault)
			assert.Equal(t, want, got, "%s\n%s", crashed, other)
		}
	}
	require.Greater(t, min(stalls[true], stalls[false]), *pairsCount/5, "both verdicts must be common")
}

func TestFaultyMinorityExcusesOnlyElections(t *testing.T) {
	const head = "duration: 2s\ncluster: {pre_vote: true}" + scenariotest.Writers +
		"\ntimeline:\n- {at: 0s, timeout: n1}\n"
	for _, fault := range []string{
		"disk: full, on: n3", "clock: {drift: -30%}, on: n3", "network: {loss: 60%}, on: n3",
		"network: {latency: 1s}, on: n3", "cut: {from: all, to: n3}", "cut: {from: n2, to: n3}",
		"cut: {from: all, to: n3, messages: [AppendEntries]}",
	} {
		t.Run(fault, func(t *testing.T) {
			text := head + "- {at: 500ms, " + fault + "}"
			r := scenariotest.Play(t, text, scenarios.Options{})
			require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
			require.Contains(t, r.Checked, script.Progress)
			requireStall(t, scenariotest.Play(t, text, stopsServing(kv.Put, true)), "write-rejected")
		})
	}
	// A correct quorum cannot replace a leader that it still hears, nor keep one that an outsider always deposes.
	for _, faults := range []string{
		"{at: 1s, cut: {from: all, to: leader}}",
		"{at: 1s, cut: {from: all, to: n3}}, {at: 1s, timeouts: {election: 30ms..31ms, heartbeat: 9ms}, on: n3}",
	} {
		text := "duration: 2s\nnetwork: {latency: 20ms}\ntimeline: [" + faults + "]" + scenariotest.Writers
		r := scenariotest.Play(t, text, scenarios.Options{})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Equal(t, "fault-in-effect", r.Excused(), faults)
	}
}

func TestIsolatedCandidateDoesNotCountAsACampaign(t *testing.T) {
	const text = "duration: 2s\ncluster: {check_quorum: true}\ntimeline: [{at: 1990ms, partition: [[n1], rest]}]"
	r := scenariotest.Play(t, text, onlyN1Campaigns)
	requireStall(t, r, "no-campaign")
	require.Contains(t, r.Detail, "the quorum n2 and n3 was healthy and connected")
}
