package timeline_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/progress"
	"raftsim/internal/model/shape"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

// The restart and the heal must not end a trait. n3 starts late, so that it follows.
const unequal = `
duration: 4s
cluster: {snapshot_every: 100, pre_vote: true, check_quorum: true, late: 1}
clients: {count: 4, rate: 20/s, mix: {put: 100%%}}
timeline: [{at: 1s, restart: n3}, {at: 1200ms, heal: all}, {during: 1300ms..1400ms, network: {loss: 1%%}}]
expect: [{always: safety}, {replicas: identical}]
%s`

func TestEachTraitSetsOneNodeApart(t *testing.T) {
	differs := map[shape.Traits]func(w *sim.World, usual, odd raftdef.Status) bool{
		shape.CompactsEarly: func(_ *sim.World, usual, odd raftdef.Status) bool { return odd.Base > 0 && usual.Applied < 100 },
		shape.CompactsLate:  func(_ *sim.World, usual, odd raftdef.Status) bool { return usual.Base > odd.Base+150 },
		shape.AppliesSlowly: func(w *sim.World, _, odd raftdef.Status) bool { return odd.Commit > odd.Applied+100 },
		shape.SyncsSlowly: func(w *sim.World, _, _ raftdef.Status) bool {
			return w.Disk(3).SyncLatency.Min > w.Disk(1).SyncLatency.Max
		},
		shape.RepliesLate: func(w *sim.World, _, _ raftdef.Status) bool {
			return w.Now() > 2*time.Second && w.Link(3, 1).Latency.Min > w.Link(1, 3).Latency.Max
		},
		shape.TimesOutEarly: func(w *sim.World, _, _ raftdef.Status) bool { return w.Clock(3) > w.Clock(1)+time.Second },
		shape.TimesOutLate:  func(w *sim.World, _, _ raftdef.Status) bool { return w.Clock(3) < w.Clock(1)-time.Second },
		shape.LosesReplies: func(w *sim.World, _, odd raftdef.Status) bool {
			return odd.Term > 0 && w.Held(3, 1)+w.Held(3, 2) > 30
		},
		shape.HearsNothing: func(w *sim.World, _, odd raftdef.Status) bool { return odd.Term == 0 && w.Now() > 3*time.Second },
	}
	for _, row := range shape.Table() {
		shows := func(key string, seed uint64) (seen bool) {
			r := scenariotest.Parse(t, fmt.Sprintf(unequal, key)).Run(seed, scenarios.Options{Observe: func(r *scenarios.Run) {
				seen = seen || differs[row.Trait](r.World(), r.Watch().Node(1).Seen, r.Watch().Node(3).Seen)
			}})
			require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
			require.NotContains(t, fmt.Sprint(r.NotExercised), "shape")
			return seen
		}
		seed := uint64(1)
		for ; !shows("shape: {traits: "+row.Name+"}", seed); seed++ {
			require.Less(t, seed, uint64(10), row.Name)
		}
		require.False(t, shows("", seed), row.Name)
	}
}

func TestTraitWithoutAnEffectIsReported(t *testing.T) {
	for text, want := range map[string]string{
		"shape: {traits: compacts-late}":                                                 "the same threshold",
		"shape: {traits: compacts-early}":                                                "too few entries",
		"shape: {traits: syncs-slowly}\ncluster: {late: 1}":                              "n3 never started",
		"shape: {traits: replies-late}\ncluster: {nodes: 1}":                             "n1 did nothing that it affects",
		"shape: {traits: times-out-early}\ncluster: {heartbeat: 100ms}":                  "too tight",
		"shape: {traits: times-out-late}\ncluster: {reads: lease, check_quorum: true}":   "leases are safe only",
		"shape: {traits: hears-nothing}\nexpect: [{always: safety}, {rule: late-votes}]": "neither ran",
	} {
		r := scenariotest.Play(t, "duration: 1s\n"+text, scenarios.Options{})
		require.Contains(t, fmt.Sprint(r.NotExercised), want)
	}
}

func TestInvalidShape(t *testing.T) {
	for text, want := range map[string]string{
		"{node: n3}":                               "say how the node differs",
		"{traits: syncs-slow}":                     "syncs-slowly",
		"{traits: syncs-slowly, node: n4}":         "there is no node",
		"{traits: syncs-slowly, node: leader}":     "want a node like n3",
		"{traits: syncs-slowly, as: leader}":       "remove as",
		"{traits: [loses-replies, hears-nothing]}": "exclude each other",
	} {
		_, err := scenarios.Parse("odd.yaml", []byte("name: odd\nduration: 1s\nshape: "+text))
		require.ErrorContains(t, err, want)
		require.ErrorContains(t, err, "odd.yaml:3:")
	}
}

// A node that stalls only while it is slow gets the exemption. One that stays stalled still fails.
func TestSlowNodeExcusesNoLastingStall(t *testing.T) {
	const text = "duration: 1s\nclients: {count: 0}\nshape: {traits: syncs-slowly, as: target}\n" +
		"expect: [{always: safety}, {interrupt: write}]"
	for _, lasting := range []bool{false, true} {
		var world *sim.World
		stalled := false
		o := scenariotest.Breaking(scenariotest.Broken{OnReceive: func(b *scenariotest.Broken, m *raftdef.Message) bool {
			stalled = stalled && lasting || world.Disk(3) != world.Disk(1)
			return stalled && b.ID == 3 && len(m.Append.Entries) > 0
		}})
		o.Start = func(w *sim.World) { world = w }
		r := scenariotest.Play(t, text, o)
		require.Contains(t, r.Exemptions, string(progress.SlowNode))
		require.Equal(t, lasting, r.Property == "progress", r.Line())
	}
}
