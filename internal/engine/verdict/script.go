package verdict

import (
	"fmt"
	"runtime/debug"
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/raft"
)

// callbacks holds the functions that [Options].Script has registered.
type callbacks struct {
	onEvent, onEnd []func()
	// starting is set while Script itself runs.
	starting bool
}

// Leader returns the node that a majority follows, or [raft.None].
func (r *Run) Leader() raft.NodeID {
	if !r.watch.Led() {
		return raft.None
	}
	return r.watch.Leader()
}

// At calls f at a virtual time, or as the next event if that time has passed. f may inject faults through [Run.World].
// It is an error for Script to choose a time after the scenario's duration.
func (r *Run) At(t time.Duration, f func()) {
	if r.callbacks.starting && t > r.scenario.Duration {
		r.watch.Fault(fmt.Sprintf("the script has a step at %v, but the scenario's duration is %v; raise it",
			t, r.scenario.Duration))
	}
	r.play.World.At(t, func() { r.callUser("a function passed to Run.At", f) })
}

// OnEvent calls f between events, to check an invariant. f must not change the simulation; use [Run.At] for that.
func (r *Run) OnEvent(f func()) { r.callbacks.onEvent = append(r.callbacks.onEvent, f) }

// OnEnd calls f once the cluster has settled and every other check has passed.
func (r *Run) OnEnd(f func()) { r.callbacks.onEnd = append(r.callbacks.onEnd, f) }

// Failf fails the run with a message, as the violation "assertion/test-failed". It returns, and the run ends after the
// current event. Failures with the same format count as one cause.
func (r *Run) Failf(format string, args ...any) {
	r.watch.Fail(failure.TestFailed, failure.Fields{Text: fmt.Sprintf(format, args...), Reason: format})
}

// start calls the options' functions for time 0.
func (r *Run) start() {
	if start := r.opts.Start; start != nil {
		r.callUser("Options.Start", func() { start(r.play.World) })
	}
	if script := r.opts.Script; script != nil {
		r.callbacks.starting = true
		r.callUser("Options.Script", func() { script(r) })
		r.callbacks.starting = false
	}
}

// afterEvent calls the functions that observe every event.
func (r *Run) afterEvent() {
	if f := r.opts.Observe; f != nil {
		r.callUser("Options.Observe", func() { f(r) })
	}
	for _, f := range r.callbacks.onEvent {
		r.callUser("a function passed to Run.OnEvent", f)
	}
}

// afterEnd calls the functions for the end of the run.
func (r *Run) afterEnd() {
	for _, f := range r.callbacks.onEnd {
		if r.ended && r.watch.Finding() == nil {
			r.callUser("a function passed to Run.OnEnd", f)
		}
	}
	if f := r.opts.AtEnd; f != nil {
		r.callUser("Options.AtEnd", func() { f(r) })
	}
}

// callUser turns a panic in a callback into an error that names it. The error is neither raftsim's nor the subject's.
func (r *Run) callUser(name string, f func()) {
	defer func() {
		v := recover()
		if v == nil || r.fault != nil {
			return
		}
		r.fault = &observe.Finding{
			Kind: observe.Faulty, Detail: fmt.Sprintf("%s panicked: %v", name, v), Stack: string(debug.Stack()),
			Event: uint64(r.Event()), At: r.Now(),
		}
		r.play.World.Stop()
	}()
	f()
}
