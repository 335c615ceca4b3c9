package direct

import (
	"fmt"
	"slices"

	"raftsim/internal/model/statemachine"
)

// managed returns a machine whose own Close method is called only if the tester allows it.
func (t *Tester) managed(m statemachine.Machine) statemachine.Machine {
	origin := statemachine.OriginOf(&m)
	if t.machineType == "" {
		t.machineType = fmt.Sprintf("%T", origin.Value)
	}
	if release := m.Close; origin.Closer == statemachine.CloseMethod {
		m.Close = func() {
			if t.closes {
				release()
			} else if t.defersClose {
				t.unclosed = append(t.unclosed, release)
			}
		}
	}
	return m
}

// tryClose returns the harm that a machine's own Close method does, if any. A server calls it once, when it exits, so
// it may release something that all machines share. A machine that is in use during that call, and one that is created
// after it, must therefore agree with one that has finished before.
func (t *Tester) tryClose(steps []step) Limit {
	t.closes, t.defersClose = false, true
	if steps == nil {
		var cut *Failure
		steps, cut = t.generate(sample{commands: 200})
		if cut != nil {
			steps = steps[:max(len(steps)-1, 0)]
		}
	}
	steps = slices.DeleteFunc(slices.Clone(steps), func(s step) bool { return !s.HasCommand() })
	phase := "before any call, "
	f := t.Guard(func() {
		before, during := t.Spec.New(), t.Spec.New()
		for i := range steps {
			steps[i].Result = t.apply(&before, steps[i].Command)
		}
		snapshot, closed := t.snapshot(&before), t.Spec.New()
		t.requireLike(&before, &closed, steps, snapshot)
		phase, t.closes = "once a machine is closed, ", true
		closed.Close()
		after := t.Spec.New()
		t.requireLike(&before, &during, steps, snapshot)
		t.requireLike(&before, &after, steps, snapshot)
		for _, release := range append(t.unclosed, before.Close, during.Close, after.Close) {
			release()
		}
		// The last Close may release a counted resource. A node may also stop before its first command.
		t.Spec.New().Close()
		restored, last := t.Spec.New(), t.Spec.New()
		must("Restore", restored.Restore(snapshot))
		for _, s := range steps {
			t.requireResult(s, t.apply(&last, s.Command))
		}
		if text := t.compareSnapshots(t.snapshot(&last), snapshot); text != "" {
			panic(&Failure{Text: "a replica " + text})
		}
		restored.Close()
		last.Close()
	})
	if f != nil {
		return Limit{Reason: phase + statemachine.Abridge(f.Text)}
	}
	t.unclosed = nil
	return Limit{}
}

// requireLike applies commands to a new machine, and ends the trial unless it agrees with the reference, which has
// applied them, and accepts its snapshot.
func (t *Tester) requireLike(reference, m *statemachine.Machine, commands []step, snapshot []byte) {
	for _, s := range commands {
		t.requireResult(s, t.apply(m, s.Command))
	}
	if text := t.compare(m, reference); text != "" {
		panic(&Failure{Text: "a replica " + text})
	}
	must("Restore", m.Restore(snapshot))
}
