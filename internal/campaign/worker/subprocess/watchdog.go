package subprocess

import (
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"raftsim/internal/model/statemachine"
	"raftsim/internal/util/cputime"
	"raftsim/sim"
)

// watchdog detects a node that does not return from an event. The simulator itself ends runs that have too many events.
type watchdog struct {
	// beats increases every few events. It is odd while a simulation is running.
	beats atomic.Uint64
	// calling is set during a call of a state machine, which may come after the simulation.
	calling atomic.Bool
	at      atomic.Int64
	event   atomic.Uint64
	stuck   chan stuck
	// patience is the CPU time allowed between two beats. Wall time would blame nodes for a busy machine.
	patience time.Duration
}

// stuck is a world that does not get on.
type stuck struct {
	took  time.Duration
	at    time.Duration
	event uint64
	stack string
}

const (
	usualPatience = 10 * time.Second
	// longest is the wall time allowed between two beats for a node that is blocked and uses no CPU.
	longest = time.Minute
)

func newWatchdog(patience time.Duration) *watchdog {
	w := &watchdog{stuck: make(chan stuck, 1), patience: patience}
	go w.watch()
	return w
}

// advance implements [scenarios.Options].Advance.
func (w *watchdog) advance(world *sim.World, t time.Duration) bool {
	progress := func() {
		w.at.Store(int64(world.Now()))
		w.event.Store(uint64(world.Event()))
		w.beats.Add(2)
	}
	progress()
	world.OnProgress(progress)
	w.beats.Add(1)
	world.RunUntil(t)
	w.beats.Add(1)
	return true
}

func (w *watchdog) observe(c statemachine.Call) {
	w.calling.Store(c.Method != "" && !c.Lengthy)
	w.beats.Add(2)
}

func (w *watchdog) watch() {
	beats, used, since := w.beats.Load(), cputime.Used(), time.Now()
	for range time.Tick(w.patience / 20) {
		if now := w.beats.Load(); now != beats || now%2 == 0 && !w.calling.Load() {
			beats, used, since = now, cputime.Used(), time.Now()
			continue
		}
		cpu, wall := cputime.Used()-used, time.Since(since)
		if cpu >= w.patience || wall >= longest && cpu < time.Second {
			w.stuck <- stuck{max(cpu, wall).Round(time.Millisecond), time.Duration(w.at.Load()), w.event.Load(), stackOfWorld()}
			return
		}
	}
}

// stackOfWorld returns the stack of the goroutine that calls a state machine, or else of the one that executes the run.
func stackOfWorld() string {
	b := make([]byte, 1<<20)
	stacks := strings.Split(string(b[:runtime.Stack(b, true)]), "\n\n")
	for _, frame := range []string{"statemachine/calls.go", "sim.(*World).RunUntil", "verdict.Scenario"} {
		if i := slices.IndexFunc(stacks, func(one string) bool { return strings.Contains(one, frame) }); i >= 0 {
			return stacks[i]
		}
	}
	return ""
}
