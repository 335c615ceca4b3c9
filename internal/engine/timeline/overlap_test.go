package timeline_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/fault"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

func TestAddedFaultDoesNotHideAFailure(t *testing.T) {
	for name, entries := range map[string][2]string{
		"loss of other messages": {
			"{during: 1s..3500ms, network: {loss: 100%, messages: AppendEntries}}",
			"{during: 1200ms..3500ms, network: {loss: 10%, messages: AppendEntriesReply}}",
		},
		"lower loss":    {"{during: 1s..3500ms, network: {loss: 100%}}", "{during: 1200ms..3500ms, network: {loss: 1%}}"},
		"earlier crash": {"{during: 1900ms..3900ms, crash: [n1, n2, n3]}", "{during: 1s..2s, crash: n1}"},
		"restart in a pause": {
			"{during: 1s..3500ms, pause: [n1, n2, n3]}", "{at: 1100ms, crash: n1}, {at: 1200ms, restart: n1}",
		},
		"crash in a lasting pause": {"{at: 1s, pause: [n1, n2, n3]}", "{during: 1100ms..1200ms, crash: n1}"},
		"rarer disk crashes": {
			"{during: 1s..3500ms, disk: {crash: 1}}", "{during: 1100ms..3500ms, disk: {crash: 1000}}",
		},
		"shorter pause":    {"{during: 1s..3500ms, pause: [n1, n2, n3]}", "{during: 1100ms..1200ms, pause: n1}"},
		"crash in a pause": {"{during: 1s..3500ms, pause: [n1, n2, n3]}", "{during: 1100ms..1200ms, crash: n1}"},
	} {
		t.Run(name, func(t *testing.T) {
			for _, timeline := range []string{entries[0], entries[0] + ", " + entries[1]} {
				r := scenariotest.Play(t, "duration: 4s\ncluster: {nodes: 5}\nclients: {count: 2}\ntimeline: ["+timeline+
					"]\nexpect: [{downtime: '< 1500ms'}]", scenarios.Options{})
				scenariotest.RequireViolation(t, r, "timing", "downtime < 1.5s")
			}
		})
	}
}

func TestOverlapIsNoHarsherThanItsFaults(t *testing.T) {
	for name, timeline := range map[string]string{
		"tails": "{during: 1s..3s, network: {tail: {share: 100%, delay: 1ms}}}, " +
			"{during: 1s..3s, network: {tail: {share: 0.001%, delay: 5s}}}",
		"disk errors": "{during: 1s..1500ms, disk: full}, {during: 1s..3900ms, disk: {fail: rename}}",
	} {
		t.Run(name, func(t *testing.T) {
			r := scenariotest.Play(t, "duration: 4s\nclients: {count: 2, timeout: 200ms}\ntimeline: ["+timeline+
				"]\nexpect: [{downtime: '< 1500ms'}]", scenarios.Options{})
			require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		})
	}
}

func TestExplicitActionEndsAWindow(t *testing.T) {
	for name, timeline := range map[string]string{
		"restart":     "{during: 1s..3500ms, crash: [n1, n2]}, {at: 1200ms, restart: n1}",
		"heal":        "{during: 1s..3500ms, partition: [[n1], [n2], [n3]]}, {at: 1200ms, heal: all}",
		"new setting": "{during: 1s..3500ms, network: {loss: 100%}}, {at: 1200ms, network: {loss: 1%}}",
		"no loss":     "{during: 1s..3500ms, network: {loss: 100%}}, {during: 1200ms..4s, network: {loss: 0%}}",
	} {
		t.Run(name, func(t *testing.T) {
			r := scenariotest.Play(t, "duration: 4s\nclients: {count: 2, timeout: 200ms}\ntimeline: ["+timeline+
				"]\nexpect: [{downtime: '< 1500ms'}]", scenarios.Options{})
			require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		})
	}
}

func TestNotExercisedFollowsEachFaultsOwnEffect(t *testing.T) {
	const learner = "clients: {count: 2}\ntimeline: [{at: 500ms, join: {nodes: n4, as: learner}}, "
	for name, c := range map[string]struct{ text, note string }{
		"loss of a message that is never sent": {
			"network: {loss: 5%}\ntimeline: [{during: 1s..2s, network: {loss: 100%, messages: InstallSnapshot}}]",
			"network: no message was lost",
		},
		"loss of a message that is sent": {
			"network: {loss: 5%}\ntimeline: [{during: 1s..2s, network: {loss: 50%, messages: AppendEntries}}]", "",
		},
		"loss beside a higher one": {
			"timeline: [{during: 1s..2s, network: {loss: 50%}}, {during: 1s..2s, network: {loss: 1%}}]", fault.Masked,
		},
		"latency beside a longer one": {
			"timeline: [{during: 1s..2s, network: {latency: 30ms}}, {during: 1s..2s, network: {latency: 20ms}}]", fault.Masked,
		},
		"refused transfer":  {learner + "{at: 1s, transfer: n4}]", "the node is not a voter"},
		"accepted transfer": {"timeline: [{at: 1s, transfer: follower}]", ""},
		"refused removal":   {learner + "{at: 2s, remove: n3, once_at: n4}]", "remove: n4 refused"},
		"accepted removal":  {learner + "{at: 2s, remove: n4, once_at: leader}]", ""},
		"corruption without a boot": {
			"clients: {count: 2}\ntimeline: [{at: 3s, disk: {rot: log}, on: n1}]", "no node booted from the corrupt file",
		},
		"corruption with a boot": {
			"clients: {count: 2}\ntimeline: [{at: 3s, disk: {rot: log}, on: n1}, {during: 3100ms..3200ms, crash: n1}]", "",
		},
		"timeouts of nodes that restart": {
			"timeline: [{during: 1s..2s, crash: all}, {at: 1500ms, timeouts: {election: 5s..6s}}]\n" +
				"expect: {during: 1s..4s, leader: none}", "",
		},
		"timeouts of a node that stays down": {
			"timeline: [{at: 1s, crash: n1}, {during: 2s..3s, timeouts: {election: 5s..6s}, on: n1}]", "nodes were down",
		},
		"failover without a lost leader": {
			"timeline: [{at: 1s, crash: follower}]\nexpect: [{failover: '< 1ms'}]", "no leader was lost",
		},
		"failover after a lost leader": {"timeline: [{at: 1s, crash: leader}]\nexpect: [{failover: '< 3s'}]", ""},
	} {
		t.Run(name, func(t *testing.T) {
			r := scenariotest.Play(t, "duration: 4s\n"+c.text, scenarios.Options{})
			require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
			if c.note == "" {
				require.Empty(t, r.NotExercised)
			}
			require.Contains(t, strings.Join(r.NotExercised, "\n"), c.note)
		})
	}
}

func TestFaultsFromGoCodeAreRecorded(t *testing.T) {
	var world *sim.World
	r := scenariotest.Play(t, "duration: 3s\ntimeline: [{during: 2s..2200ms, crash: n2}]", scenarios.Options{
		Start: func(w *sim.World) {
			world = w
			w.At(time.Second, func() { w.Partition([][]raftdef.NodeID{{1}}) })
			w.At(1500*time.Millisecond, func() { w.Heal() })
		},
	})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.ElementsMatch(t, []scenarios.Fault{
		{Kind: "crash", Asked: 1, Fired: 1}, {Kind: "partition", Asked: 1, Fired: 1},
	}, r.AllFaults)
	f := world.Faults().All()[0]
	require.Equal(t, fault.Code, f.Origin)
	require.Equal(t, []time.Duration{time.Second, 1500 * time.Millisecond}, []time.Duration{f.Start.At, f.End.At})
}

// A change that an injector makes outside its own fault would be attributed to the user's code.
func TestEveryFaultOfABuiltInRunHasItsOrigin(t *testing.T) {
	t.Parallel()
	for name, origin := range map[string]fault.Origin{
		"rotten-log": fault.Timeline, "rules/late-replies": fault.Rule, "rules/only-voters": fault.Rule,
		"interrupt/transfer/start/isolate-target": fault.Interruption,
	} {
		f, err := scenarios.LoadFor(nil, name)
		require.NoError(t, err)
		origins := map[fault.Origin]int{}
		r := f.Run(1, scenarios.Options{AtEnd: func(r *scenarios.Run) {
			for _, f := range r.World().Faults().All() {
				origins[f.Origin]++
			}
		}})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Zero(t, origins[fault.Code], name)
		require.NotZero(t, origins[origin], name)
	}
}

func TestInterruptionNamesTheTimeoutsThatPreventIt(t *testing.T) {
	r := scenariotest.Play(t, `
duration: 2s
cluster: {election_timeout: 150ms..151ms}
clients: {count: 2}
timeline: [{at: 0s, timeout: n1}]
expect: [{interrupt: write, step: end, fault: crash-all}]`, scenarios.Options{})
	require.Regexp(t, "election_timeout 150ms..151ms .* are too close together", r.Interruption.Reason)
}
