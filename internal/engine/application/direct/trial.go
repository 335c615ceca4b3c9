package direct

import (
	"bytes"
	"cmp"
	"fmt"
	"runtime/debug"
	"slices"

	"raftsim/internal/model/statemachine"
	"raftsim/internal/util/fakeclock"
)

type symptom int

const (
	// differs: the replica has another result or state than the reference.
	differs symptom = iota
	// rejected: the model does not allow a result of the reference.
	rejected
	// panicked and failed: a method has panicked, or returned an error.
	panicked
	failed
	// unusable: a result cannot be encoded, or the model has panicked.
	unusable
	// undecided: the check of the model has exhausted its budget.
	undecided
)

// Failure is a trial that has failed.
type Failure struct {
	// Steps ends with the step that failed.
	Steps []step
	// Text says what was seen. Reason and Stack are those of a panic or an error.
	Text, Reason, Stack string

	symptom symptom
	// ofModel is set if it takes the model to see the failure.
	ofModel bool
	// realClock is set if the steps have passed on the fake clock.
	realClock bool
}

// trial is one execution of some steps. The reference runs first and to the end, because the clock cannot go back.
type trial struct {
	*Tester
	steps []step
	// clock is nil on the real clock.
	clock *fakeclock.Clock
	// done counts the steps that have begun.
	done               int
	reference, replica *statemachine.Machine
	// retired is the final state of a reference that was closed before the replica started, or nil.
	retired *state
	// expected holds the reference's state after some steps. With atEndOnly, it has only the snapshots to install.
	expected  map[int]state
	atEndOnly bool
	// suspect is set if the trial has stopped at a state that may differ. Only two live machines can confirm that.
	suspect bool
	// prepared is the snapshot that has yet to be persisted, or nil.
	prepared *prepared
	// batchFrom is the index of the first Apply step of the open batch, or 0.
	batchFrom int
}

// run executes steps, and returns their first failure or nil.
func (t *Tester) run(steps []step, withModel bool) *Failure {
	if statemachine.QueriesLogged(t.Spec) && t.queries == unlogged && count(steps, statemachine.Query) > 0 {
		return t.runLoggedQueries(steps, withModel)
	}
	x, f := t.execute(steps, false)
	if x.suspect {
		wasUnordered := t.unordered
		_, f = t.execute(steps[:x.done], true)
		if f == nil && t.unordered != wasUnordered {
			return t.run(steps, withModel)
		}
		if f == nil {
			x, f = t.execute(steps, true)
		}
	}
	if f == nil && withModel {
		return t.checkModel(x.steps)
	}
	return f
}

func (t *Tester) execute(steps []step, atEndOnly bool) (*trial, *Failure) {
	x := &trial{Tester: t, steps: slices.Clone(steps), expected: map[int]state{}, atEndOnly: atEndOnly}
	f, ran := t.onClock(steps, func(clock *fakeclock.Clock) {
		x.clock = clock
		x.runReference()
		if x.retiresReference() {
			x.retired = new(x.stateOf(x.reference, true))
			return
		}
		x.runReplica()
	}, &x.reference, &x.replica)
	if ran && f == nil && x.retired != nil {
		f, ran = t.onClock(steps, func(clock *fakeclock.Clock) {
			x.clock, x.reference = clock, nil
			x.runReplica()
		}, &x.reference, &x.replica)
	}
	if !ran {
		return t.execute(steps, atEndOnly)
	}
	if f != nil {
		f.Steps = x.steps[:x.done]
	}
	return x, f
}

// onClock calls body on the fake clock, if possible, and then closes its machines. If the clock turns out not to work,
// ran is false, and later calls use the real one. steps describes the calls of body, for their rehearsal.
func (t *Tester) onClock(
	steps []step, body func(*fakeclock.Clock), machines ...**statemachine.Machine,
) (f *Failure, ran bool) {
	guarded := func(clock *fakeclock.Clock) {
		f = t.Guard(func() { body(clock) })
		for _, m := range machines {
			if *m != nil && (f == nil || f.symptom != panicked) { // a panic may have left a mutex locked
				f = cmp.Or(f, t.Guard((*m).Close))
			}
		}
	}
	if t.RealClock {
		guarded(nil)
		return f, true
	}
	if t.rehearsed == nil || !slices.Equal(steps, t.rehearsed) {
		t.rehearsed = slices.Clone(steps)
		t.rehearse(steps)
	}
	err := fakeclock.Run(startOf(steps), guarded)
	if err != nil {
		t.RealClock, t.ClockLimit = true, clockFailure(err)
		return nil, false
	}
	return f, true
}

// Guard calls the user's code, and returns its panic as a failure. Within it, this package ends a trial by panicking
// with a *Failure.
func (t *Tester) Guard(body func()) (f *Failure) {
	defer func() {
		switch v := recover().(type) {
		case nil:
		case *Failure:
			f = v
		default:
			f = &Failure{symptom: panicked, Reason: fmt.Sprint(v), Stack: string(debug.Stack())}
			call := t.Interrupted()
			if call.Method == "" {
				f.symptom, call.Method = unusable, "the test of the state machine"
			}
			f.Text = fmt.Sprintf("%v panicked: %v", call, v)
		}
	}()
	body()
	return nil
}

// must ends the trial if a method has returned an error.
func must(method string, err error) {
	if err != nil {
		text := method + " failed: " + err.Error()
		panic(&Failure{symptom: failed, Text: text, Reason: text})
	}
}

func (t *Tester) apply(m *statemachine.Machine, command string) string {
	t.work++
	result, err := m.Apply(command)
	if err != nil {
		panic(&Failure{symptom: unusable, Text: "the result of Apply cannot be sent: " + err.Error()})
	}
	return result
}

func (t *Tester) snapshot(m *statemachine.Machine) []byte {
	const bytesPerCommand = 512 // which take about as long to encode
	data, err := m.Snapshot()
	must("Snapshot", err)
	t.work += 1 + len(data)/bytesPerCommand
	t.largest = max(t.largest, len(data))
	t.ReusesSnapshots = t.ReusesSnapshots || !bytes.Equal(t.returned, t.copied)
	t.returned, t.copied = data, bytes.Clone(data)
	return t.copied
}

func (x *trial) runReference() {
	x.reference = new(x.Spec.New())
	lags := false
	for i := range x.steps {
		s := &x.steps[i]
		x.done, s.Result = i+1, ""
		lags = s.Op == statemachine.Miss || lags && s.Op != statemachine.Install
		compares := (s.Op == statemachine.Restart || s.Op == statemachine.Wait) && !lags && !x.atEndOnly
		switch {
		case s.Op == statemachine.Apply || s.Op == statemachine.Miss:
			s.Result = x.apply(x.reference, s.Command)
		case s.Op == statemachine.Query && x.queries != unlogged:
			statemachine.LibraryOf(x.reference).Skip()
		case s.Op == statemachine.Install || compares:
			x.expected[i] = x.stateOf(x.reference, s.Op == statemachine.Install)
			if startOf(x.steps).Equal(startOf(nil)) { // or else a snapshot with a date would count as another state
				x.count(x.expected[i])
			}
		}
	}
}

func (x *trial) runReplica() {
	lags := false
	for i, s := range x.steps {
		if !s.HasCommand() {
			x.persist()
		}
		x.done = i + 1
		x.perform(s)
		lags = s.Op == statemachine.Miss || lags && s.Op != statemachine.Install
		if want, ok := x.expected[i]; ok && !x.atEndOnly && !x.Unstable && x.done < len(x.steps) {
			like := x.match(x.stateOf(x.machine(), false), want)
			x.suspect = like == different || like == reordered && !x.unordered
			if x.suspect {
				return
			}
		}
	}
	x.persist()
	if lags {
		return
	}
	if text := x.finalDifference(); text != "" {
		panic(&Failure{Text: "a replica " + text})
	}
}

// machine returns the replica. It is created on first use, so that New comes after an initial wait.
func (x *trial) machine() *statemachine.Machine {
	if x.replica == nil {
		x.replica = new(x.Spec.New())
	}
	return x.replica
}

// perform executes the replica's part of a step.
func (x *trial) perform(s step) {
	switch s.Op {
	case statemachine.Apply:
		x.applyOnReplica(s)
	case statemachine.Batch:
		x.startBatch()
	case statemachine.Query:
		x.query(s.Command)
	case statemachine.Snapshot:
		x.snapshot(x.machine())
	case statemachine.Prepare:
		x.prepare()
	case statemachine.Restart:
		data := x.snapshot(x.machine())
		x.replica.Close()
		x.replica = nil
		must("Restore", x.machine().Restore(data))
	case statemachine.Install:
		must("Restore", x.machine().Restore(x.expected[x.done-1].snapshot))
	case statemachine.Wait:
		x.wait(&x.steps[x.done-1])
		x.machine() // any further wait passes between New and the first command
	}
}
