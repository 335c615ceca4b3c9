package direct

import (
	"slices"
	"time"

	"raftsim/internal/model/statemachine"
	// determinism: it hides the real clock from the user's code
	"raftsim/internal/util/fakeclock"
)

// A channel, timer or WaitGroup that is created under a fake clock belongs to that clock, and Go ends the process if
// any other code uses it. This file keeps such objects from being shared. Those that a package creates once are created
// on the real clock, by a rehearsal of each trial. A machine that keeps sharing new ones gets no fake clock.

// ChooseClock decides whether the machines can have a fake clock. Call it before any other use of a machine. The
// decision is made once for all runs, from commands that depend on no seed.
func (t *Tester) ChooseClock() {
	if t.RealClock {
		return
	}
	statemachine.ChooseClock(t.shared, func() { t.ChooseClockFor(t.sample()) })
}

// ChooseClockFor makes the decision of [Tester.ChooseClock] from given steps.
func (t *Tester) ChooseClockFor(steps []step) {
	if t.RealClock {
		return
	}
	t.rehearse(steps)
	t.measured = true
	defer func() { t.measured = false }()
	if !t.shared.NeedsRealClock.Load() && fakeclock.Shares(func() { t.rehearse(steps) }) {
		t.shared.NeedsRealClock.Store(true)
	}
}

// sample returns steps with the commands of several clients. It ends at a failure, which the runs report.
func (t *Tester) sample() (steps []step) {
	const commands, clients, perRestart, interval = 1000, 5, 250, 10 * time.Millisecond
	state := uint64(1)
	draw := func(n int) int {
		state = state*6364136223846793005 + 1442695040888963407 // Knuth's MMIX generator
		return int(state>>33) % max(n, 1)
	}
	t.Guard(func() {
		var generators [clients]statemachine.Generator
		var last [clients]*string
		m := t.Spec.New()
		for i := range commands {
			c := i % clients
			if generators[c] == nil {
				generators[c] = t.Spec.NewClient()
			}
			if i%perRestart == 0 {
				steps = append(steps, step{Op: statemachine.Restart})
			}
			command, err := generators[c](statemachine.Turn{
				Client: c + 1, Serial: i + 1, Now: time.Duration(i) * interval, Last: last[c], Draw: draw,
			})
			if err != nil {
				break
			}
			result, err := m.Apply(command)
			if err != nil {
				break
			}
			steps = append(steps, step{Op: statemachine.Apply, Command: command})
			last[c] = &result
		}
		m.Close()
	})
	return append(steps, step{Op: statemachine.Prepare})
}

// rehearse takes one machine through the states of a trial on the real clock, and calls its other methods wherever
// the trial may. It checks and records nothing.
func (t *Tester) rehearse(steps []step) {
	var m *statemachine.Machine
	f := t.Guard(func() {
		m = new(t.Spec.New())
		for _, s := range slices.Concat(steps, []step{{Op: statemachine.Restart}}) {
			must(string(s.Op), rehearseStep(m, s))
		}
	})
	if m != nil && (f == nil || f.symptom != panicked) { // a panic may have left a mutex locked
		t.Guard(m.Close)
	}
}

func rehearseStep(m *statemachine.Machine, s step) (err error) {
	if s.HasCommand() {
		_, err = m.Apply(s.Command)
		return err
	}
	if m.Digest != nil {
		m.Digest()
	}
	snapshot := m.Snapshot
	if s.Op == statemachine.Prepare && m.Prepare != nil {
		snapshot, err = m.Prepare()
		if err != nil {
			return err
		}
	}
	data, err := snapshot()
	if err != nil || s.Op == statemachine.Snapshot || s.Op == statemachine.Wait {
		return err
	}
	return m.Restore(data)
}
