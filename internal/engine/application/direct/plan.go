package direct

import (
	"iter"
	"slices"

	"raftsim/internal/model/statemachine"
)

const (
	// A trial acts at up to mostPositions positions of the log, and at fewer if their snapshots exceed bytesPerTrial.
	mostPositions = 24
	bytesPerTrial = 1 << 20
	// probes is the number of earlier queries that are repeated around a restore.
	probes = 4
)

// Failures tests a run's commands and queries, which are given in order as Apply and Query steps. It yields the
// shrunk failure of each trial that has one. draw returns a random number in [0,n).
func (t *Tester) Failures(log []step, draw func(n int) int) iter.Seq[*Failure] {
	return func(yield func(*Failure) bool) {
		t.log = log
		initial := t.survey(log)
		for _, steps := range t.plan(log, draw) {
			if t.canceled() {
				return
			}
			f := t.run(steps, false)
			if f == nil {
				t.Restores += uint64(count(steps, statemachine.Restart, statemachine.Install))
			} else if !yield(t.diagnose(f)) {
				return
			}
		}
		var m *statemachine.Machine
		t.using(func() {
			m = new(t.Spec.New())
			t.dated = t.dated || t.match(t.stateOf(m, false), initial) == different
		}, &m)
	}
}

// survey finds the size of the final snapshot, and samples the states from the first one on until one differs. The
// trials report any failure. It returns the initial state.
func (t *Tester) survey(log []step) (initial state) {
	var m, unused *statemachine.Machine
	t.using(func() {
		m = new(t.Spec.New())
		t.prepares = m.Prepare != nil
		t.batches = statemachine.LibraryOf(m).Batch != nil
		initial = t.stateOf(m, false)
		t.count(initial)
		for i, s := range log {
			t.apply(m, s.Command)
			if len(t.states) == 1 && (i+1)*t.largest < bytesPerTrial {
				t.count(t.stateOf(m, false))
			}
		}
		t.count(t.stateOf(m, true))
		unused = new(t.Spec.New())
		_, _, like, _ := t.statesAtOneTime(unused, m)
		t.changed = t.changed || like != equal
	}, &m, &unused)
	return initial
}

// plan returns the trials of a log. Each kind of step has its own, because one could repair the damage of another.
func (t *Tester) plan(log []step, draw func(int) int) (trials [][]step) {
	const snapshot, restart, install = statemachine.Snapshot, statemachine.Restart, statemachine.Install
	if steps := t.withLoggedQueries(log); count(steps, statemachine.Query) > 0 {
		trials = append(trials, steps)
	}
	if t.batches {
		trials = append(trials, interleave(log, draw, mostPositions, statemachine.Batch))
	}
	positions := min(mostPositions, bytesPerTrial/(t.largest+1))
	if t.prepares {
		trials = append(trials, interleave(log, draw, max(positions, 2), statemachine.Prepare))
	}
	if positions < 2 {
		return append(trials, interleave(log, draw, 3, snapshot, restart, install))
	}
	return append(trials,
		interleave(log, draw, positions, snapshot),
		interleave(log, draw, positions, restart),
		interleave(log, draw, positions, install))
}

// interleave inserts ops into the log in rotation: at the start, and at random positions. Every other position is
// near the start, where states are small enough to have empty parts.
func interleave(log []step, draw func(int) int, positions int, ops ...statemachine.Op) (steps []step) {
	at := []int{0}
	for i := 1; i < positions; i++ {
		at = append(at, draw([]int{min(len(log), 2*mostPositions), len(log)}[i%2]+1))
	}
	slices.Sort(at)
	// A query may be delayed for any time, so an earlier one is valid in every later state.
	var queries []string
	advance := func(part []step, missed bool) {
		for _, s := range part {
			if s.Op == statemachine.Query {
				queries = append(queries, s.Command)
			}
			if !missed {
				steps = append(steps, step{Op: statemachine.Apply, Command: s.Command})
			} else if s.Op != statemachine.Query {
				steps = append(steps, step{Op: statemachine.Miss, Command: s.Command})
			}
		}
	}
	from := 0
	for i, to := range at {
		next, lag := step{Op: ops[i%len(ops)]}, 0
		switch {
		case next.Op == statemachine.Wait && i == 0:
			next.Pause = firstPause
		case next.Op == statemachine.Wait:
			next.Pause = laterPause
		case next.Op == statemachine.Install && to > from:
			lag = 1 + draw(to-from)
		}
		advance(log[from:to-lag], false)
		var asked []step // before the step they fill any cache, and after it they read it
		for range min(probes, len(queries)) {
			asked = append(asked, step{Op: statemachine.Apply, Command: queries[draw(len(queries))]})
		}
		steps = append(steps, asked...)
		advance(log[to-lag:to], true)
		steps = append(steps, next)
		if ops[0] == statemachine.Wait && (i == 0 || next.Op == statemachine.Restart) { // a new machine ages too
			steps = append(steps, step{Op: statemachine.Wait, Pause: laterPause})
		}
		steps, from = append(steps, asked...), to
	}
	advance(log[from:], false)
	return steps
}

func count(steps []step, ops ...statemachine.Op) (n int) {
	for _, s := range steps {
		if slices.Contains(ops, s.Op) {
			n++
		}
	}
	return n
}
