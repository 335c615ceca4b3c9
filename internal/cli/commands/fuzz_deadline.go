package commands

import (
	"context"
	"sync/atomic"
	"time"
)

// minGrace is the least time that runs get to finish after --time. It covers scheduling delays on a busy machine.
const minGrace = time.Second

// timeLimit implements --time. No run starts after the deadline, and the runs in progress get as long as an average
// run takes to finish.
type timeLimit struct {
	// deadline is zero without --time.
	deadline time.Time
	now      func() time.Time
	// runs counts the finished runs, and nanoseconds sums their wall time.
	runs, nanoseconds atomic.Int64
}

// finished records the wall time of a run.
func (l *timeLimit) finished(wall time.Duration) {
	l.nanoseconds.Add(int64(wall))
	l.runs.Add(1)
}

// overrun reports whether runs in progress must be abandoned. The first run always finishes, since it sets the average.
func (l *timeLimit) overrun() bool {
	runs := l.runs.Load()
	if l.deadline.IsZero() || runs == 0 {
		return false
	}
	return l.now().Sub(l.deadline) > max(minGrace, time.Duration(l.nanoseconds.Load()/runs))
}

// contexts returns a context that ends at the deadline, and one that ends when the runs in progress overrun it.
func (l *timeLimit) contexts(ctx context.Context) (starting, running context.Context, release func()) {
	if l.deadline.IsZero() {
		return ctx, ctx, func() {}
	}
	running, abandon := context.WithCancel(ctx)
	starting, stop := context.WithTimeout(running, l.deadline.Sub(l.now()))
	context.AfterFunc(starting, func() {
		for running.Err() == nil && !l.overrun() {
			time.Sleep(minGrace / 20)
		}
		abandon()
	})
	return starting, running, func() {
		abandon()
		stop()
	}
}
