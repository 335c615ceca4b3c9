// Package judge plays a scenario to its end and says what came of it: whether every invariant, every expectation of the file and the clients'
// history hold, and whether the cluster gets on once nothing stands in its way.
package judge

import (
	"fmt"
	"runtime/debug"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/raft"
	"raftsim/raft/replica"
	"raftsim/scenarios/internal/faultmodel"
	"raftsim/scenarios/play"
	"raftsim/scenarios/script"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/watch"
	"raftsim/sim"
)

// Options say how a run is watched and what it runs; the zero value is the shipped replica, watched by nobody.
type Options struct {
	// Log takes the lines that nodes log, and those of the scenario itself, for which id is raft.None.
	Log func(at time.Duration, id raft.NodeID, line string)
	// Trace takes every event before it is handled. The event is reused.
	Trace func(*sim.Event)
	// Start is called once, with the world at time 0: to add hosts of one's own, say. The world must not be run.
	Start func(*sim.World)
	// Observe is called after every event. It makes a run several times slower.
	Observe func(*Run)
	// AtEnd is called once, where the run ended, before the world is given up.
	AtEnd func(*Run)
	// Canceled is polled every few events, and ends the run as [Stopped] by returning an error. Pass a context's Err.
	Canceled func() error
	// StopAtEvent ends the run after the event of that id, StopAt after the last event up to that time; 0 is not to. Expectations after the
	// stopping point are not judged.
	StopAtEvent uint64
	StopAt      time.Duration
	// Mutant is the name of the mutant that this build's core is, "" for the shipped one. A file that is for a mutant is
	// run by no other.
	Mutant string
	// HistoryBudget is how many steps the check of the history may take on one key, 0 for
	// [checker.DefaultBudget].
	HistoryBudget int
	// Without names a property of [script.Properties] that is not judged, so that what others see of the same fault comes to light; ""
	// is to judge all that the file expects. A run that cannot go on, since a process panicked, ends where it would have failed.
	Without string
	// Blind judges nothing, so that a run goes on after a violation, to see what came of it.
	Blind bool
	// Subject is the Raft under test, the shipped one when nil.
	Subject *subject.Subject
	// Boot starts the process under test in place of the Subject's. It is told the cluster's members and the timeouts the node has now;
	// Applied may be called as entries are applied. See package subject for how a process shows itself.
	Boot func(id raft.NodeID, env replica.Env, o replica.Options) (replica.Process, error)

	// Abstract takes a number for every abstract state that the run comes to, unless it is the one before: roles, and who is ahead of
	// whom in terms, logs and commits, whatever the nodes' names. The same state has the same number in every run.
	Abstract func(state uint64)

	// Advance, when not nil, is called instead of [sim.World.RunUntil] and does the same, at a pace of its own: for processes that stand
	// for others outside of the world. False is to end the run, as StopAt does.
	Advance func(w *sim.World, t time.Duration) bool
	// Unwatched are invariants that are not checked.
	Unwatched []string

	// Elsewhere, when not nil, plays the runs that nobody listens to, in another process: Source is the scenario's text, nil where the path is a
	// name that [raftsim/scenarios.Load] knows. Of the options it heeds Without, Unwatched, HistoryBudget and Abstract.
	Elsewhere func(path string, source []byte, seed uint64, o Options) Result

	// Each is Trace for those who need the run, too.
	Each func(*Run, *sim.Event)
	// Thorough judges everything in full, for tests that compare it with the shortcuts.
	Thorough bool
}

// Heard says whether anybody listens to the run while it lasts, or takes a hand in it.
func (o *Options) Heard() bool {
	return o.Log != nil || o.Trace != nil || o.Start != nil || o.Observe != nil || o.AtEnd != nil || o.StopAtEvent != 0 || o.StopAt != 0 ||
		o.Boot != nil || o.Advance != nil || o.Each != nil || o.Thorough || o.Blind
}

// Run is one run of a scenario while it lasts.
type Run struct {
	path     string
	scenario *script.Scenario
	seed     uint64
	opts     Options
	// memory is that of runs before it, or nil.
	memory *sim.Memory
	guard  memoryGuard

	// play and watch are nil when the world could not be made.
	play     *play.Play
	watch    *watch.Watch
	expect   expectations
	liveness liveness

	// fault is what kept the testbed from judging, nil for nothing.
	fault *watch.Finding
	// untold names expectations that could not be judged: see cannotTell.
	untold []string
	// history is what the check of the clients' history came to.
	history *checker.Outcome
	// measured is set once the measurements are final.
	measured *Measurements
	// ended says that the run came to its own end, brokenOff that it was to end before.
	ended, brokenOff bool
}

// Scenario plays a scenario with a seed. Path is what results call the file. It does not panic, whatever the process under test does.
// The memory of runs before it may be nil.
func Scenario(path string, sc *script.Scenario, seed uint64, o Options, memory *sim.Memory) (res Result) {
	r := &Run{path: path, scenario: faultmodel.WithTimeouts(sc, o.Subject), seed: seed, opts: o, memory: memory}
	defer func() {
		if v := recover(); v != nil {
			r.fault = &watch.Finding{Kind: watch.Faulty, Detail: fmt.Sprintf("the testbed panicked: %v", v), Stack: string(debug.Stack())}
			res = r.result()
		}
	}()
	if err := r.build(); err != nil {
		r.fault = &watch.Finding{Kind: watch.Faulty, Detail: err.Error()}
		return r.result()
	}
	defer r.play.World.Close()
	defer r.guard.release()
	r.toEnd()
	if o.AtEnd != nil {
		o.AtEnd(r)
	}
	res = r.result()
	r.labelOutsideModel(&res)
	return res
}

// Now is the virtual time since the run began: that of the last event, or where the run was stopped.
func (r *Run) Now() time.Duration { return r.play.World.Now() }

// Event is the id of the last event.
func (r *Run) Event() sim.EventID { return r.play.World.Event() }

// Nodes shows every node as it is now, n1 first.
func (r *Run) Nodes() []watch.NodeView { return r.watch.Views() }

// Started returns the entries of the timeline that have started, in its order. It shares nothing with the run.
func (r *Run) Started() []play.Started { return r.play.Started() }

// World is the world that is played; it must not be altered.
func (r *Run) World() *sim.World { return r.play.World }

// Watch is what is known of the nodes; it must not be altered.
func (r *Run) Watch() *watch.Watch { return r.watch }

// build makes the world as it is at time 0.
func (r *Run) build() error {
	sc, o := r.scenario, &r.opts
	if want := script.MutantName(sc.Mutant); want != "" && want != o.Mutant {
		return fmt.Errorf("the file plays with the core of mutant %s, and this one is another: raftsim run and replay build it", want)
	}
	if _, err := o.Subject.Plays(sc.Subject); sc.Subject != "" && err != nil {
		return err
	}
	var trace func(*sim.Event)
	if o.Trace != nil || o.Each != nil || o.Observe != nil || o.StopAtEvent != 0 {
		trace = r.trace
	}
	var err error
	r.play, err = play.New(play.Config{
		Scenario: sc, Seed: r.seed, Boot: r.boot(), Plain: o.Subject != nil && o.Subject.Plain, Trace: trace, Happened: r.expect.happened, Memory: r.memory,
		Subject: o.Subject,
		Watch: watch.Config{
			Invariants: r.invariants(), Without: o.Without, Blind: o.Blind, Log: o.Log, Abstract: o.Abstract, Thorough: o.Thorough, Followed: r.expect.led,
			Promises: o.Subject == nil && o.Boot == nil && o.Advance == nil,
		},
	})
	if err != nil {
		return err
	}
	r.watch = r.play.Watch
	r.expect.init(r)
	if o.Canceled != nil {
		r.play.World.OnProgress(r.pollCanceled)
	}
	if o.Start != nil {
		o.Start(r.play.World)
	}
	return nil
}

// boot is how nodes of the Raft under test start.
func (r *Run) boot() func(raft.NodeID, replica.Env, replica.Options) (replica.Process, error) {
	switch o := &r.opts; {
	case o.Boot != nil:
		return o.Boot
	case o.Subject != nil && o.Subject.Boot != nil:
		return o.Subject.Boot
	}
	return func(id raft.NodeID, env replica.Env, o replica.Options) (replica.Process, error) {
		return replica.New(o)(id, env)
	}
}

// trace comes before every event.
func (r *Run) trace(e *sim.Event) {
	if r.play == nil {
		return // the simulation is still being configured
	}
	o := &r.opts
	if o.Observe != nil && e.ID > 1 {
		o.Observe(r)
	}
	if o.Trace != nil {
		o.Trace(e)
	}
	if o.Each != nil {
		o.Each(r, e)
	}
	if o.StopAtEvent != 0 && uint64(e.ID) >= o.StopAtEvent {
		r.play.World.Stop()
	}
}

// toEnd runs the world to its end: the scenario's duration, then until it has settled.
func (r *Run) toEnd() {
	ok := r.playUntil(r.scenario.Duration)
	if ok {
		r.play.Close()
		switch want := r.expect.liveness; {
		case want != nil:
			r.freezeMeasurements()
			ok = r.liveness.await(r, want)
		case r.expect.early && !r.expect.replicas:
			// The violation is expected within the duration, unless the scenario also asks for the replicas to settle.
			r.ended, ok = true, false
		default:
			ok = r.settle()
		}
	}
	if r.opts.Observe != nil && r.play.World.Event() > 0 {
		r.opts.Observe(r)
	}
	if ok {
		r.watch.Ended()
		r.judgeEnd()
		r.checkServed()
		r.ended = !r.brokenOff
	}
}

// playUntil runs up to a time, and judges the expectations that come before. It returns false when
// the run is over.
func (r *Run) playUntil(t time.Duration) bool {
	for {
		next, due := r.expect.next(t)
		at := t
		if due {
			at = next.at
		}
		if stop := r.opts.StopAt; stop != 0 && stop < at {
			r.advance(stop)
			r.over()
			return false
		}
		r.advance(at)
		if r.over() {
			return false
		}
		if !due {
			return true
		}
		r.expect.take()
		next.judge()
		if r.over() {
			return false
		}
	}
}

// advance runs the world up to a time.
func (r *Run) advance(t time.Duration) {
	if r.opts.Advance == nil {
		r.runWithinMemory(t)
	} else if !r.opts.Advance(r.play.World, t) {
		r.brokenOff = true
	}
}

func (r *Run) pollCanceled() {
	if r.opts.Canceled() != nil {
		r.brokenOff = true
		r.play.World.Stop()
	}
}

// over says whether something ended the run.
func (r *Run) over() bool {
	if f := r.play.World.Failure(); f != nil && r.watch.Finding() == nil {
		r.failed(f)
		return true
	}
	if r.watch.Finding() != nil || r.brokenOff {
		return true
	}
	return r.opts.StopAtEvent != 0 && uint64(r.play.World.Event()) >= r.opts.StopAtEvent
}

// failed takes in what ended the world.
func (r *Run) failed(f *sim.Failure) {
	found := watch.Finding{Property: script.NoPanic, Event: uint64(f.Event), At: f.At, Stack: f.Stack}
	if f.Node != raft.None {
		found.Nodes = []raft.NodeID{f.Node}
	}
	switch f.Kind {
	case sim.FailurePanic:
		found.Detail = fmt.Sprintf("%v panicked: %v", f.Node, f.Value)
		if r.opts.Boot == nil {
			found.Detail += r.opts.Subject.Panicked()
		}
	case sim.FailureHalt:
		found.Detail = fmt.Sprintf("%v halted: %v", f.Node, f.Err)
	case sim.FailureBoot:
		found.Detail = fmt.Sprintf("%v refused to boot: %v", f.Node, f.Err)
	case sim.FailureEndless:
		found.Property, found.Detail = script.Progress, fmt.Sprint(f.Value)
	default:
		found.Kind, found.Property = watch.Faulty, ""
		found.Detail = fmt.Sprintf("the testbed panicked: %v", f.Value)
		if f.Err != nil {
			found.Detail = f.Err.Error()
		}
	}
	if crash, ok := f.Err.(interface{ Stack() string }); ok {
		found.Stack = crash.Stack()
	}
	r.watch.Found(found)
}

// invariants returns the invariants to watch; nil is all of them.
func (r *Run) invariants() []string {
	names := namedInvariants(r.scenario)
	unwatched := r.opts.Unwatched
	if s := r.opts.Subject; s != nil {
		unwatched = slices.Concat(unwatched, s.Unjudged)
	}
	if r.opts.Without != "" {
		unwatched = append(slices.Clone(unwatched), r.opts.Without)
	}
	if !slices.ContainsFunc(checker.Properties(), func(name string) bool { return slices.Contains(unwatched, name) }) {
		return names
	}
	if names == nil {
		names = checker.Properties()
	}
	return slices.DeleteFunc(names, func(name string) bool { return slices.Contains(unwatched, name) })
}
