package verdict

import (
	"fmt"
	"time"

	"raftsim/internal/util/memory"
	"raftsim/sim"
)

const (
	// Memory is checked once both this much virtual time and this many events have passed.
	memoryInterval = time.Second
	memoryEvents   = 1 << 12
	// longRun is the number of events after which a run trades CPU time for memory.
	longRun = 20_000_000
)

// memoryGuard ends a run with an error before the process runs out of memory. It never changes the events of a run.
type memoryGuard struct {
	checked sim.EventID
	// undo restores the GC's settings, or is nil.
	undo func()
}

func (g *memoryGuard) release() {
	if g.undo != nil {
		g.undo()
	}
}

// runWithinMemory is [sim.World.RunUntil] with periodic memory checks.
func (r *Run) runWithinMemory(t time.Duration) {
	w, g := r.play.World, &r.guard
	for {
		next := min(t, w.Now()+memoryInterval)
		w.RunUntil(next)
		if next == t || w.Now() < next {
			return
		}
		if w.Event()-g.checked < memoryEvents {
			continue
		}
		g.checked = w.Event()
		if g.checked > longRun && g.undo == nil {
			g.undo = memory.Frugal()
		}
		if err := memory.Check(); err != nil {
			r.watch.Fault(fmt.Sprintf("out of memory (%v): %s", err, r.memoryAdvice()))
			return
		}
	}
}

func (r *Run) memoryAdvice() string {
	switch {
	case r.opts.Trace != nil || r.opts.Each != nil:
		return "a replay records every event, so shorten the duration or use raftsim run"
	case r.scenario.Cluster.SnapshotEvery == 0:
		return "set cluster.snapshot_every (to 1000, say) so that logs are compacted, or shorten the duration"
	}
	return "shorten the duration, lower clients.rate, or use fewer --workers"
}
