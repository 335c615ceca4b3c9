package assess

import (
	"cmp"
	"context"
	"runtime"
	"slices"
	"sync"

	"raftsim/internal/util/abandon"
	"raftsim/scenarios"
)

// This file lets the stages of a default run share the workers.
//
// The runner goes through its stages in order, and counts their results in order, so nothing that it reports depends
// on the workers. Each later stage also has a scout: a second runner that plans that stage alone, ahead of its turn.
// All put their runs into one queue, which makes each run once, and prefers the earliest stage. A scout thus gets only
// workers that would be idle, and the runner later finds those results ready.

// queue hands out the workers, and holds the results of the stages that have a scout. A nil queue runs work at once.
type queue struct {
	mu      sync.Mutex
	changed sync.Cond
	idle    int
	// waiting is sorted.
	waiting []*place
	// results has a nil value for a run in progress.
	results map[RunID]*scenarios.Result
}

// place orders work by the rank of its stage, and then by its index in a sweep.
type place struct {
	rank  int
	index uint64
}

func newQueue(workers int) *queue {
	q := &queue{idle: workers, results: map[RunID]*scenarios.Result{}}
	q.changed.L = &q.mu
	return q
}

// update changes the queue, and wakes all waiting goroutines.
func (q *queue) update(change func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	change()
	q.changed.Broadcast()
}

// await waits for a condition, and reports whether it came before ctx ended. The caller holds the lock.
func (q *queue) await(ctx context.Context, condition func() bool) bool {
	defer context.AfterFunc(ctx, func() { q.update(func() {}) })()
	for ctx.Err() == nil && !condition() {
		q.changed.Wait()
	}
	return ctx.Err() == nil
}

// do calls work once it has a worker, unless ctx ends first.
func (q *queue) do(ctx context.Context, at place, work func()) {
	if q == nil {
		work()
		return
	}
	granted := false
	q.update(func() {
		q.waiting = append(q.waiting, &at)
		slices.SortStableFunc(q.waiting, func(a, b *place) int {
			return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(a.index, b.index))
		})
		granted = q.await(ctx, func() bool { return q.idle > 0 && q.waiting[0] == &at })
		q.waiting = slices.DeleteFunc(q.waiting, func(p *place) bool { return p == &at })
		if granted {
			q.idle--
		}
	})
	if granted {
		defer q.update(func() { q.idle++ })
		work()
	}
}

// once returns the result of a run, and calls execute unless another goroutine has. A run that may have been canceled
// is not kept, so the next caller makes it again.
func (q *queue) once(ctx context.Context, id RunID, execute func() scenarios.Result) scenarios.Result {
	var result *scenarios.Result
	claimed := false
	q.update(func() {
		live := q.await(ctx, func() bool {
			kept, started := q.results[id]
			return kept != nil || !started
		})
		result = q.results[id]
		claimed = live && result == nil
		if claimed {
			q.results[id] = nil
		}
	})
	if claimed {
		result = new(execute())
		q.update(func() {
			q.results[id] = result
			if ctx.Err() != nil {
				delete(q.results, id)
			}
		})
	}
	own := *cmp.Or(result, &scenarios.Result{Verdict: scenarios.Stopped})
	own.Others = slices.Clone(own.Others) // triage changes them
	return own
}

// execute makes one run of the runner's stage.
func (r *Runner) execute(ctx context.Context, at place, file scenarios.File, seed uint64) scenarios.Result {
	o := r.Sweep.Run
	o.Canceled = ctx.Err
	run := func() scenarios.Result {
		result := scenarios.Result{Verdict: scenarios.Stopped}
		r.queue.do(ctx, at, func() { result = r.runWatched(file, seed, o) })
		if result.Verdict == scenarios.Pass {
			result.History = nil
		}
		return result
	}
	if r.queue == nil || at.rank == 0 { // the first stage has no scout, and any number of seeds
		return run()
	}
	return r.queue.once(ctx, RunID{file.Path, seed}, run)
}

// shareWorkers sets up the queue if runs are long enough to leave workers idle between sweeps. The returned function
// ends the scouts.
func (r *Runner) shareWorkers(ctx context.Context) (end func()) {
	workers := cmp.Or(r.Sweep.Workers, runtime.GOMAXPROCS(0))
	if workers == 1 || len(r.order) < 2 || !r.costly() || r.unshared {
		return func() {}
	}
	// A sweep queues its next runs before its present ones end, or else their workers would go to a later stage.
	r.queue, r.Sweep.Workers = newQueue(workers), 2*workers
	scouting, cancel := context.WithCancel(ctx)
	var scouts sync.WaitGroup
	r.startScouts = sync.OnceFunc(func() {
		for rank := 1; rank < len(r.order); rank++ {
			scout := r.scout(rank)
			scouts.Go(func() { scout.runStage(scouting) })
		}
	})
	r.stopScouts = cancel
	return func() {
		cancel()
		abandon.Do(ctx, scouts.Wait)
	}
}

// scout returns a runner for one stage. It has rows of its own, and no sampler. The runner meets any error again.
func (r *Runner) scout(rank int) *Runner {
	s := &Runner{
		Request: r.Request, Assessment: New(nil, r.Known), Observer: Each(nil), lines: r.lines,
		History: History{Trials: slices.Clone(r.History.Trials)}, queue: r.queue, stage: r.order[rank], rank: rank,
	}
	for _, row := range r.rowsOf(s.stage) {
		own := s.addRow(row.Test, row.Name)
		own.stage, own.Case, own.chosen = row.stage, row.Case, row.chosen
	}
	return s
}
