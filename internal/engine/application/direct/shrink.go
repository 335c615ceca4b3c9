package direct

import (
	"slices"
	"time"

	"raftsim/internal/model/statemachine"
	"raftsim/internal/util/lists"
)

// shrinker searches for a shorter trial that fails like the best one so far.
type shrinker struct {
	*Tester
	best *Failure
	// commands lists distinct commands of the run, which may replace others or lend them their numbers.
	commands []string
	// tries is how often a candidate runs before it counts as a pass.
	tries int
	// rejected lists the candidates with waits that were tried in vain. Each try costs a process.
	rejected [][]step
}

// fewSteps is the length up to which the quadratic passes are affordable.
const fewSteps = 24

const mostCommands = 100

func (t *Tester) shrink(f *Failure) *Failure {
	s := &shrinker{Tester: t, best: f, tries: 1}
	for _, one := range slices.Concat(t.log, f.Steps) {
		if one.HasCommand() && len(s.commands) < mostCommands {
			s.commands = lists.AppendNew(s.commands, one.Command)
		}
	}
	for improved := true; improved; {
		improved = s.removeRanges() || s.noticeChance() || s.simplify() || s.removePairs() || s.mergePairs()
	}
	return s.best
}

func (s *shrinker) exhausted() bool { return s.work >= s.workLimit || s.canceled() }

// try adopts a candidate if it fails, and reports whether it has.
func (s *shrinker) try(steps []step) bool {
	if s.exhausted() || len(steps) == 0 {
		return false
	}
	steps = withoutStrayMisses(steps)
	// A changed number can turn a query into a command, which may change the state.
	if slices.ContainsFunc(steps, func(q step) bool { return q.Op == statemachine.Query && !s.Spec.ReadOnly(q.Command) }) {
		return false
	}
	if slices.ContainsFunc(s.rejected, func(other []step) bool { return slices.Equal(steps, other) }) {
		return false
	}
	f := s.repeat(steps, s.tries, s.best.ofModel)
	if f == nil || !f.resembles(s.best) {
		if hasWaits(steps) {
			s.rejected = append(s.rejected, steps)
		}
		return false
	}
	s.best = f
	return true
}

// withoutStrayMisses lets the replica apply the commands that no install makes up for in time.
func withoutStrayMisses(steps []step) []step {
	steps = slices.Clone(steps)
	installs := false
	for i, one := range slices.Backward(steps) {
		installs = one.Op == statemachine.Install || installs && one.Op != statemachine.Apply
		if one.Op == statemachine.Miss && !installs {
			steps[i].Op = statemachine.Apply
		}
	}
	return steps
}

// tryRemainder tries the steps that a removal has left: as they are, and with the IDs that they now get.
func (s *shrinker) tryRemainder(steps []step) bool {
	return s.try(steps) || !s.exhausted() && slices.ContainsFunc(s.renumberings(steps), s.try)
}

// noticeChance gives each candidate more tries if the best trial does not always fail, and reports whether it has.
func (s *shrinker) noticeChance() bool {
	const samples, tries = 8, 32
	for i := 0; i < samples && s.tries == 1 && !s.exhausted() && !hasWaits(s.best.Steps); i++ {
		if f := s.run(s.best.Steps, s.best.ofModel); f == nil || f.Text != s.best.Text {
			s.tries = tries
			return true
		}
	}
	return false
}

func (s *shrinker) removeRanges() (improved bool) {
	for size := max(len(s.best.Steps)/2, 1); size > 0; size /= 2 {
		for from := 0; from+size <= len(s.best.Steps) && !s.exhausted(); {
			if s.tryRemainder(slices.Concat(s.best.Steps[:from], s.best.Steps[from+size:])) {
				improved = true
			} else {
				from += size
			}
		}
	}
	return improved
}

// removePairs removes two steps that cancel each other out, such as a push and a pop.
func (s *shrinker) removePairs() bool {
	steps := s.best.Steps
	for j := 1; j < len(steps) && len(steps) <= fewSteps; j++ {
		for i := range j {
			if s.tryRemainder(slices.Concat(steps[:i], steps[i+1:j], steps[j+1:])) {
				return true
			}
		}
	}
	return false
}

// mergePairs replaces two adjacent commands by another with their effect, such as a release for an expiry. It repeats
// no command, because a generator may promise unique values.
func (s *shrinker) mergePairs() bool {
	steps := s.best.Steps
	for i := 1; i < len(steps) && len(steps) <= fewSteps/2 && s.tries == 1; i++ {
		if !steps[i-1].HasCommand() || !steps[i].HasCommand() || steps[i].Op == statemachine.Query {
			continue
		}
		for _, command := range s.commands {
			used := slices.ContainsFunc(steps, func(one step) bool { return one.Command == command })
			if !used && s.try(slices.Concat(steps[:i-1], []step{{Op: steps[i].Op, Command: command}}, steps[i+1:])) {
				return true
			}
		}
	}
	return false
}

// simplify lowers a number in one step, or lets the replica apply it, which may let another step go.
func (s *shrinker) simplify() bool {
	steps := s.best.Steps
	for i := 0; i < len(steps) && len(steps) <= fewSteps && !s.exhausted(); i++ {
		for _, simpler := range s.simpler(steps[i]) {
			if s.try(slices.Concat(steps[:i], []step{simpler}, steps[i+1:])) {
				return true
			}
		}
	}
	return false
}

func (s *shrinker) simpler(original step) (all []step) {
	if original.Op == statemachine.Miss {
		all = append(all, step{Op: statemachine.Apply, Command: original.Command})
	}
	for _, pause := range []time.Duration{time.Minute, time.Hour, 1000 * time.Hour} {
		if pause < original.Pause {
			all = append(all, step{Op: statemachine.Wait, Pause: pause})
		}
	}
	for _, command := range lowered(original.Command, s.commands) {
		all = append(all, step{Op: original.Op, Command: command})
	}
	return all
}
