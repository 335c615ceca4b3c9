package direct

import (
	"slices"

	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/internal/model/signature"
	"raftsim/internal/model/statemachine"
)

// repeatWork bounds the work of repeating one trial. A long trial gives map order as many chances as many short ones.
const repeatWork = 20_000

// Reproduce repeats steps until they fail, and returns the shrunk failure, or nil.
func (t *Tester) Reproduce(steps []step) *Failure {
	if f := t.repeat(steps, repetitions, false); f != nil {
		return t.diagnose(f)
	}
	return nil
}

func (t *Tester) repeat(steps []step, tries int, withModel bool) *Failure {
	const leastTries = 4
	limit := t.work + repeatWork
	if hasWaits(steps) { // each try takes a process, and the trials without waits have ruled out chance
		tries = 1
	}
	for i := 0; i < tries && (i < leastTries || t.work < limit) && !t.canceled(); i++ {
		if f := t.run(steps, withModel); f != nil {
			return f
		}
	}
	return nil
}

// resembles reports whether two trials have failed in the same way.
func (f *Failure) resembles(other *Failure) bool {
	check := failure.Panic.Check
	return f.symptom == other.symptom && signature.Reason(check, f.Reason) == signature.Reason(check, other.Reason)
}

// diagnose reduces a failure to the steps that it needs.
func (t *Tester) diagnose(f *Failure) *Failure {
	const shrinkWork = 300_000
	f = t.isolate(f)
	t.workLimit = t.work + shrinkWork
	return t.isolate(t.shrink(f)) // a short trial can be repeated more often
}

// isolate returns the failure with the fewest kinds of step. A kind that remains is therefore a cause: the same
// commands have passed repeatedly without it.
func (t *Tester) isolate(f *Failure) *Failure {
	const query, snapshot, restart, install, wait = statemachine.Query, statemachine.Snapshot, statemachine.Restart,
		statemachine.Install, statemachine.Wait
	var tried [][]step
	for _, kept := range [][]statemachine.Op{
		{}, {wait}, {query}, {snapshot}, {restart}, {restart, install}, {restart, install, query, snapshot},
	} {
		steps := restrict(f.Steps, kept)
		if slices.Equal(steps, f.Steps) {
			break
		}
		if slices.ContainsFunc(tried, func(other []step) bool { return slices.Equal(steps, other) }) {
			continue
		}
		tried = append(tried, steps)
		if simpler := t.repeat(steps, repetitions, f.ofModel); simpler != nil && simpler.resembles(f) {
			return simpler
		}
	}
	return f
}

// restrict replaces each step that is not kept by the closest one that is, or drops it.
func restrict(steps []step, kept []statemachine.Op) (restricted []step) {
	weaker := map[statemachine.Op]statemachine.Op{
		statemachine.Install: statemachine.Restart, statemachine.Restart: statemachine.Snapshot,
		statemachine.Miss: statemachine.Apply, statemachine.Prepare: statemachine.Restart,
	}
	if slices.Contains(kept, statemachine.Install) {
		kept = append(slices.Clip(kept), statemachine.Miss)
	}
	for _, s := range steps {
		for s.Op != "" && s.Op != statemachine.Apply && !slices.Contains(kept, s.Op) {
			s.Op = weaker[s.Op]
		}
		if s.Op != "" {
			restricted = append(restricted, s)
		}
	}
	return restricted
}

// Finding describes a diagnosed failure, without a place in a run.
func (t *Tester) Finding(f *Failure) observe.Finding {
	found := observe.Finding{Detail: f.Text, Stack: f.Stack}
	found.Fields = failure.Fields{Text: f.Text, Reason: f.Reason, Steps: statemachine.FormatSteps(t.Spec, f.Steps)}
	if len(f.Steps) == 0 && f.Steps != nil { // New or the final comparison has failed
		found.Fields.Steps = string(statemachine.Snapshot)
	}
	var kind *failure.Kind
	switch f.symptom {
	case unusable:
		found.Kind = observe.Faulty
		return found
	case undecided:
		found.Kind, kind = observe.Unsettled, failure.SearchTooLong
	case rejected:
		kind = failure.WrongResult
	case panicked:
		kind = failure.Panic
	case failed:
		kind = failure.Halt
	case overwritten:
		kind = failure.SnapshotOverwritten
	case differs:
		kind, found.Fields.Text = f.cause()
		found.Detail = kind.Message(found.Fields)
	}
	if f.Note != "" {
		found.Detail += "; " + f.Note
	}
	found.Property, found.Code = kind.Check, kind.Code
	return found
}

// cause names the steps that a difference needs.
func (f *Failure) cause() (kind *failure.Kind, text string) {
	needs := func(ops ...statemachine.Op) bool { return count(f.Steps, ops...) > 0 }
	text = f.Text
	if needs(statemachine.Wait) {
		text += "; the machine reads the clock, because it agrees if no time passes"
	}
	switch {
	case needs(statemachine.Restart, statemachine.Install, statemachine.Prepare):
		return failure.RestoredMachineDiffers, text
	case needs(statemachine.Query):
		return failure.QueryChangesState, text
	case needs(statemachine.Batch):
		return failure.MachineDiffers, "with several entries in one call of ApplyBatch, " + text
	case needs(statemachine.Snapshot):
		return failure.MachineDiffers, "after an earlier call of Snapshot, " + text
	case needs(statemachine.Wait):
		return failure.NondeterministicApply, text
	case f.FakeClock:
		return failure.NondeterministicApply, text + "; look for map order, random numbers and shared variables"
	}
	return failure.NondeterministicApply, text + "; look for map order, random numbers, shared variables and the clock"
}
