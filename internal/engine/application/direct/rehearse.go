package direct

import (
	"slices"
	"time"

	"raftsim/internal/model/statemachine"
)

// A channel or timer that a package creates on first use, as a zstd encoder does, must not belong to a fake clock (see
// startup.go). Each trial is therefore rehearsed on the real clock.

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
