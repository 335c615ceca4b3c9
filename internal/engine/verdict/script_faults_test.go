package verdict_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/obligation"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

func stepAt(at time.Duration, step func(*scenarios.Run)) scenarios.Options {
	return scenarios.Options{Script: func(r *scenarios.Run) { r.At(at, func() { step(r) }) }}
}

func TestScriptStepsMustTakePlace(t *testing.T) {
	outcome, notes := outcomeOf(t, onlyWrites, 3, stepAt(time.Second, func(r *scenarios.Run) {
		r.At(r.Now()+2*time.Second, func() { r.Failf("always fails") })
	}))
	require.Equal(t, obligation.Error, outcome)
	require.Contains(t, notes, "a step at 3s")

	outcome, notes = outcomeOf(t, onlyWrites, 3, stepAt(0, func(r *scenarios.Run) {
		var tick func()
		tick = func() { r.At(r.Now()+300*time.Millisecond, tick) }
		tick()
	}))
	require.Equal(t, obligation.Pass, outcome, "a loop ends with the run")
	require.Contains(t, notes, scenarios.NotComeTo)
}

func TestScriptFaultWithoutEffectIsReported(t *testing.T) {
	crash := func(r *scenarios.Run) { r.World().Crash(r.Leader()) }
	isolate := func(r *scenarios.Run) { r.World().Partition([][]raftdef.NodeID{{r.Leader()}}) }
	for kind, step := range map[string]func(*scenarios.Run){"crash": crash, "partition": isolate} {
		_, notes := outcomeOf(t, onlyWrites, 3, stepAt(50*time.Millisecond, step))
		require.Contains(t, notes, "script: "+kind)
		_, notes = outcomeOf(t, onlyWrites, 3, stepAt(time.Second, step))
		require.Empty(t, notes)
	}
}

func TestScriptFaultsAreMeasuredLikeEntries(t *testing.T) {
	for action, step := range map[string]func(*scenarios.Run){
		"partition: [[leader], rest]": func(r *scenarios.Run) { r.World().Partition([][]raftdef.NodeID{{r.Leader()}}) },
		"pause: leader":               func(r *scenarios.Run) { r.World().Pause(r.Leader()) },
		"wipe: leader": func(r *scenarios.Run) {
			leader := r.Leader()
			r.World().Wipe(leader)
			r.World().Restart(leader)
		},
	} {
		const text = onlyWrites + "cluster: {check_quorum: true, pre_vote: true}\n"
		scripted := scenariotest.Play(t, text, stepAt(time.Second, step))
		require.Equal(t, scenarios.Pass, scripted.Verdict, scripted.Line())
		require.Equal(t, runUserFile(t, text+"timeline: [{at: 1s, "+action+"}]").Measurements, scripted.Measurements, action)
	}
}

func TestScriptSettingsComposeWithWindows(t *testing.T) {
	const text = `duration: 2s
timeline:
  - {during: 500ms..900ms, network: {latency: 20ms}}
  - {during: 500ms..900ms, disk: {sync: 7ms}}
  - {during: 500ms..900ms, clock: {drift: 1%}}`
	for name, c := range map[string]struct {
		at time.Duration
		// stale makes the script start from the values before the windows, instead of the current ones.
		stale bool
	}{
		"before": {time.Millisecond, false}, "within": {600 * time.Millisecond, false},
		"stale": {600 * time.Millisecond, true},
	} {
		var got, want []any
		r := scenariotest.Play(t, text, scenarios.Options{Script: func(r *scenarios.Run) {
			w := r.World()
			baseLink, baseDisk := w.Link(1, 2), w.Disk(1)
			r.At(c.at, func() {
				link, disk := w.Link(1, 2), w.Disk(1)
				if c.stale {
					link, disk = baseLink, baseDisk
				}
				link.Loss, disk.AnyOrder = sim.Certain, true
				w.SetLink(1, 2, link)
				w.SetLink(1, 2, w.Link(1, 2)) // repeating a step must not adopt the window's latency
				w.SetDisk(1, disk)
				w.SetClock(1, sim.Clock{Drift: 40_000})
			})
			expect := func(at time.Duration, latency, sync sim.Range, faulty bool) {
				want = append(want, latency, sync, faulty, faulty, uint32(0))
				r.At(at, func() {
					link, disk := w.Link(1, 2), w.Disk(1)
					got = append(got, link.Latency, disk.SyncLatency, link.Loss > 0, disk.AnyOrder, w.Link(1, 3).Loss)
				})
			}
			const ms = time.Millisecond
			expect(700*ms, sim.Range{Min: 20 * ms, Max: 20 * ms}, sim.Range{Min: 7 * ms, Max: 7 * ms}, true)
			expect(1000*ms, baseLink.Latency, baseDisk.SyncLatency, true)
			r.At(1600*ms, func() {
				if ahead := w.Clock(1) - r.Now(); ahead < 40*ms {
					r.Failf("the clock is only %v ahead", ahead)
				}
				w.SetLink(1, 2, baseLink)
				w.SetDisk(1, baseDisk)
			})
			expect(1700*ms, baseLink.Latency, baseDisk.SyncLatency, false)
		}})
		require.Equal(t, scenarios.Pass, r.Verdict, "%s: %s", name, r.Line())
		require.Equal(t, want, got, name)
	}
}
