package verdict_test

import (
	"os"
	"os/exec"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/verdict"
	"raftsim/scenarios"
	"raftsim/sim"
)

func TestMemoryGuardCoversEveryKindOfRun(t *testing.T) {
	// The limit is read once per process.
	const limit, limitBytes = "256MiB", 256 << 20
	if os.Getenv("GOMEMLIMIT") != limit {
		child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), "GOMEMLIMIT="+limit)
		out, err := child.CombinedOutput()
		require.NoError(t, err, "%s", out)
		return
	}
	const (
		idle = "name: guard\nduration: 1s\n"
		busy = "name: guard\nduration: 5s\nclients: {count: 4, rate: 200/s}\n"
	)
	// advance replaces the simulation's progress hook, as a worker's watchdog does.
	advance := func(w *sim.World, to time.Duration) bool {
		w.OnProgress(func() {})
		w.RunUntil(to)
		return true
	}
	for _, c := range []struct {
		name, text, advice string
		advance            func(*sim.World, time.Duration) bool
		// The memory is taken at from, and the run must end before the time before.
		from, before time.Duration
	}{
		{
			name: "burst",
			text: idle + "clients: {count: 1}\ntimeline: [{at: 600ms, burst: {requests: 5000, within: 100ms}}]\n",
			from: 600 * time.Millisecond, before: 700 * time.Millisecond, advice: "set cluster.snapshot_every",
		},
		{
			name: "worker", text: busy, advance: advance,
			from: time.Second, before: 3 * time.Second, advice: "set cluster.snapshot_every",
		},
		{
			name: "rule", text: idle + "expect: [{rule: snapshot-recovery, snapshot_writes: 2000}]\n" +
				"cluster: {snapshot_every: 1500}\n",
			from: 1100 * time.Millisecond, before: time.Minute, advice: "lower snapshot_writes",
		},
		{
			name: "interruption", text: idle + "expect: [{interrupt: catch-up, backlog: 2000}]\n",
			from: 1100 * time.Millisecond, before: time.Minute, advice: "lower the backlog",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			file, err := scenarios.Parse("guard.yaml", []byte(c.text))
			require.NoError(t, err)
			var ballast []byte
			start := func(w *sim.World) {
				w.At(c.from, func() {
					ballast = make([]byte, limitBytes*2/3)
					runtime.GC()
				})
			}
			res := file.Run(1, verdict.Options{Start: start, Advance: c.advance})
			runtime.KeepAlive(ballast)
			require.Equal(t, verdict.Error, res.Verdict, res.Line())
			require.Regexp(t, `^out of memory .*`+c.advice, res.Detail)
			require.GreaterOrEqual(t, res.At, c.from)
			require.Less(t, res.At, c.before)
		})
	}
}
