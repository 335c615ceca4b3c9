package guard

import (
	"context"
	"runtime/debug"
)

// A job receives the ID of its goroutine.
type job func(goroutine string)

// Reuse keeps the goroutines of runs for later runs, because their stacks have already grown. They end with the
// context, so that a test may then check for leaks. It must be called before the first run.
func (g *Guard) Reuse(ctx context.Context) {
	g.idle = make(chan job)
	g.released = ctx.Done()
}

// start executes a job in an idle goroutine, or else in a new one.
func (g *Guard) start(j job) {
	select {
	case g.idle <- j:
	default:
		go g.serve(j)
	}
}

func (g *Guard) serve(j job) {
	id := goroutineID(string(debug.Stack()))
	j(id)
	for g.idle != nil {
		select {
		case next := <-g.idle:
			next(id)
		case <-g.released:
			return
		}
	}
}
