package subprocess

import (
	"sync/atomic"
	"time"

	"raftsim/internal/builtin"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/scenarios"
	"raftsim/sim"
)

// runWatched executes a run under the guard. A fatal result has the last known position, and the worker must exit.
func (s *server) runWatched(f scenarios.File, seed uint64, o scenarios.Options) scenarios.Result {
	var at, event atomic.Int64
	r := s.guard.Watch(o, func(o scenarios.Options) scenarios.Result {
		o.Advance = func(world *sim.World, until time.Duration) bool {
			progress := func() {
				at.Store(int64(world.Now()))
				event.Store(int64(world.Event()))
				if o.Canceled() != nil { // this call is the guard's sign of life
					world.Stop()
				}
			}
			progress()
			world.OnProgress(progress)
			world.RunUntil(until)
			return true
		}
		s.memory.Reset() // the previous result has been sent
		start := time.Now()
		result := verdict.Scenario(f.Path, f.For(s.under, seed), seed, builtin.AsDefault(o), &s.memory)
		result.Wall = time.Since(start)
		return result
	})
	if !r.Fatal {
		return r
	}
	r.Scenario, r.File, r.Seed, r.History = f.With(seed).Name, f.Path, seed, nil
	r.At, r.Event = time.Duration(at.Load()), uint64(event.Load())
	if r.Code == failure.Hang.Code {
		r.Detail = s.under.Stuck(r.Fields.Duration)
		r.Fields.Text = r.Detail
	}
	return r
}
