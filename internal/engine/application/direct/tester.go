// Package direct tests a user's state machine without Raft.
//
// A trial is a list of [statemachine.Step]. It does to a replica only what Raft can do, and requires the results and
// states of a reference machine. Trials are derived from a run's log (plan.go) and executed under a clock that stands
// still (trial.go). A failed one is shrunk (shrink.go), and the steps that it cannot do without name the cause
// (diagnose.go).
package direct

import (
	"raftsim/internal/model/statemachine"
	"raftsim/internal/util/sharing"
)

type step = statemachine.Step

// Tester runs trials, and records what they have shown. It is not safe for concurrent use.
type Tester struct {
	// Spec reports its calls to the tester.
	Spec *statemachine.Spec
	// Budget is that of [checker.LinearizableModel].
	Budget int
	// RealClock skips every wait, and leaves the machines on the system's clock.
	RealClock bool
	// Observe, if not nil, receives the start and the return of each call of the user's code.
	Observe func(statemachine.Call)
	// Canceled, if not nil, is polled between trials.
	Canceled func() bool
	Evidence

	// shared is the spec of all runs.
	shared  *statemachine.Spec
	calling statemachine.Call
	// work measures the cost of the trials so far, in commands. Shrinking ends when it reaches workLimit.
	work, workLimit int
	// largest is the size of the largest snapshot so far.
	largest int
	// returned is the latest snapshot as its machine returned it, and copied is its content at that time.
	returned, copied []byte
	// unordered is set once a control has shown that the snapshots of one state vary in their order.
	unordered bool
	// prepares is set if the machines have PrepareSnapshot.
	prepares bool
	// batches is set if the machines take batches.
	batches bool
	// queries is the mode of the trial in progress.
	queries queryMode
	// log lists the run's commands, from which shrinking takes replacements.
	log []step
	// rehearsed holds the steps of the latest rehearsal, which a repeated trial does not need again.
	rehearsed []step
	// starting is set until the start-up check has a result, and measured while this tester makes that check.
	starting, measured bool
	// closes is set if a machine's own Close method is called. unclosed holds the calls that await that decision.
	closes   bool
	unclosed []func()
}

// Evidence says what the trials have covered.
type Evidence struct {
	Restores uint64
	// Unstable is set if states could not be compared, and Reordered if they were compared regardless of order.
	Unstable, Reordered bool
	// ClockLimited is set if a wait was skipped or shortened. ClockLimit says why, unless the user has asked for it.
	ClockLimited bool
	ClockLimit   statemachine.ClockLimit
	// ReusesSnapshots is set if a machine has modified the bytes of an earlier snapshot.
	ReusesSnapshots bool
	// states maps the hash of each state of a reference to a hash that ignores order.
	states map[uint32]uint64
}

// New returns a tester. It calls no code of the user yet.
func New(spec *statemachine.Spec) *Tester {
	t := &Tester{shared: spec, Evidence: Evidence{states: map[uint32]uint64{}}}
	t.Spec = statemachine.Observed(spec, t.report)
	create := t.Spec.New
	t.Spec.New = func() statemachine.Machine { return t.managed(create()) }
	return t
}

func (t *Tester) report(c statemachine.Call) {
	if t.measured {
		sharing.Progress()
	} else {
		sharing.Yield(func() { t.notify(t.calling) })
	}
	t.notify(c)
}

func (t *Tester) notify(c statemachine.Call) {
	t.calling = c
	if t.Observe != nil {
		t.Observe(c)
	}
}

// Interrupted returns the call that a panic has ended, or the zero value, and forgets it.
func (t *Tester) Interrupted() statemachine.Call {
	c := t.calling
	t.report(statemachine.Call{})
	return c
}

func (t *Tester) canceled() bool { return t.Canceled != nil && t.Canceled() }

// States returns the number of distinct states that were sampled, or 0 if snapshots do not tell states apart.
func (e *Evidence) States() uint64 {
	if e.Unstable {
		return 0
	}
	if !e.Reordered {
		return uint64(len(e.states))
	}
	distinct := map[uint64]bool{}
	// determinism: the size of a set does not depend on the order
	for _, hash := range e.states {
		distinct[hash] = true
	}
	return uint64(len(distinct))
}
