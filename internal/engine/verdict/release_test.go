package verdict_test

import (
	"runtime"
	"testing"
	"time"
	"weak"

	"github.com/stretchr/testify/require"

	"raftsim/internal/builtin"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/scenarios"
	"raftsim/sim"
)

// A campaign keeps the result of every distinct failure, so a result must not keep its simulation alive.
func TestResultReleasesSimulation(t *testing.T) {
	const (
		plain = "name: plain\nduration: 1s\nclients: {count: 2}\n" +
			"timeline: [{during: 500ms..700ms, crash: leader}]\n"
		rule      = plain + "expect: [{history: linearizable}, {rule: durable-entries}]\n"
		audit     = plain + "expect: [{history: linearizable}, {audit: all}]\n"
		recording = plain + "expect: [{history: linearizable}, {interrupt: write}]\n"
		trial     = plain + "expect: [{history: linearizable}, {interrupt: write, step: start, fault: crash-all}]\n"
	)
	for _, c := range []struct {
		name, text string
		// fail makes the run fail in the test that follows the scenario's duration.
		fail bool
		want verdict.Verdict
	}{
		{name: "scenario passes", text: plain + "expect: [{history: linearizable}]\n", want: verdict.Pass},
		{name: "scenario fails", text: plain + "expect: [{elections: 0}]\n", want: verdict.Violation},
		{name: "rule passes", text: rule, want: verdict.Pass},
		{name: "rule fails", text: rule, fail: true, want: verdict.Violation},
		{name: "audit passes", text: audit, want: verdict.Pass},
		{name: "audit fails", text: audit, fail: true, want: verdict.Violation},
		{name: "recording passes", text: recording, want: verdict.Pass},
		{name: "interruption passes", text: trial, want: verdict.Pass},
		{name: "interruption fails", text: trial, fail: true, want: verdict.Violation},
	} {
		t.Run(c.name, func(t *testing.T) {
			file, err := scenarios.Parse("release.yaml", []byte(c.text))
			require.NoError(t, err)
			var world weak.Pointer[sim.World]
			o := builtin.AsDefault(verdict.Options{Start: func(w *sim.World) { world = weak.Make(w) }})
			if c.fail {
				o.Each = failAtCrashAfter(file.Scenario.Duration)
			}
			res := verdict.Scenario(file.Path, file.Scenario, 1, o, new(sim.Memory))
			require.Equal(t, c.want, res.Verdict, res.Line())
			runtime.GC()
			require.True(t, world.Value() == nil, "the result retains its simulation")
			operations, _ := res.History.Len()
			require.Positive(t, operations)
		})
	}
}

// failAtCrashAfter returns a hook that reports a violation at the first crash after a time.
func failAtCrashAfter(after time.Duration) func(*verdict.Run, *sim.Event) {
	return func(r *verdict.Run, e *sim.Event) {
		if e.Kind == sim.EventCrash && r.Now() > after {
			r.Watch().Fail(failure.Lag, failure.Fields{Node: e.Node})
		}
	}
}
