package template

import (
	"slices"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/model/assertion"
	"raftsim/internal/model/script"
	"raftsim/sim"
)

// In both kinds, Reason names the command.
var (
	commandFailed = failure.Define(failure.Kind{
		Check: script.Workload, Code: "command-failed", Detail: "the command {reason} {text}",
		Summary: "The workload command {reason} failed",
	})
	commandHung = failure.Define(failure.Kind{
		Check: script.Workload, Code: "command-hung",
		Detail:  "the command {reason} has not ended after {bound} without faults",
		Summary: "The workload command {reason} did not end",
	})
)

// Env is the run as a [Runner] sees it.
type Env struct {
	World *sim.World
	// Note adds a line to the scenario's log.
	Note func(format string, args ...any)
	// Fail reports a failure after which the run continues, with the last output of the command.
	Fail func(k *failure.Kind, f failure.Fields, output string)
}

// Runner runs one template of a plan. The caller moves it through the phases, and runs the simulation in between:
// [Runner.StartFirst], [Runner.StartDrivers], [Runner.StopDrivers] and [Runner.StartLast]. Before the second and after
// the last two, it waits until the runner is idle, or else calls [Runner.TimeOut].
type Runner struct {
	*Plan
	env      Env
	template string
	// last is the command of the last phase, or nil.
	last *Command

	// drivers are those that the run may still start. next, if set, waits for its turn.
	drivers []*Command
	next    *Command
	// width is the most drivers that run at once, and credit the number that may start before the next round.
	width, credit int
	driving       bool

	running []*instance
	tallies []assertion.Tally // parallel to Plan.Commands
	// incomplete is set once a command was killed, and abandoned once the first command has not succeeded.
	incomplete, abandoned bool
}

type instance struct {
	*Command
	Process
}

// NewRunner chooses the template of a run.
func NewRunner(p *Plan, env Env) *Runner {
	r := &Runner{Plan: p, env: env}
	names := p.Templates()
	r.template = names[r.draw("template", len(names))]
	r.last = r.choose("last command", p.find(r.template, Eventually, Finally))
	for i := range p.Commands {
		r.tallies = append(r.tallies, assertion.Tally{Message: p.Title(&p.Commands[i]), Type: assertion.Command})
	}
	return r
}

func (r *Runner) draw(purpose string, n int) int {
	return int(r.env.World.Draw("workload "+purpose, uint64(n)))
}

// choose returns nil if there are no commands.
func (r *Runner) choose(purpose string, commands []*Command) *Command {
	if len(commands) == 0 {
		return nil
	}
	return commands[r.draw(purpose, len(commands))]
}

// Listening is [Hosts.Listening].
func (r *Runner) Listening() bool { return r.Hosts(r.env.World).Listening() }

// StartFirst starts one of the first commands, if there are any. It reports false if its host is not running yet.
func (r *Runner) StartFirst() bool {
	c := r.choose("first command", r.find(r.template, First))
	r.abandoned = c != nil // until it succeeds
	return c == nil || r.start(c)
}

// StartDrivers begins the phase of the faults. It does nothing if the first command has not succeeded, because the
// others would fail for that reason alone.
func (r *Runner) StartDrivers() {
	if r.abandoned {
		return
	}
	r.drivers = r.find(r.template, Parallel, Serial)
	singletons := r.find(r.template, Singleton)
	if len(singletons) > 0 && (r.drivers == nil || r.draw("singleton", 2) == 0) {
		r.drivers = []*Command{r.choose("singleton driver", singletons)}
	}
	// The larger of two draws makes a run without concurrency rare.
	r.width = 1 + max(r.draw("width", r.Parallel), r.draw("width", r.Parallel))
	r.driving = true
	r.round(true)
}

// round lets some more commands start. Without rounds, a run would spend its CPU time on starting short commands. A
// round also starts them together, so that they overlap.
func (r *Runner) round(first bool) {
	if !r.driving {
		return
	}
	r.credit = r.width
	if r.advance(); !r.driving {
		return
	}
	idle := slices.DeleteFunc(r.find(r.template, Anytime), func(c *Command) bool {
		return slices.ContainsFunc(r.running, func(i *instance) bool { return i.Command == c })
	})
	if len(idle) > 0 && (first || r.draw("anytime", 2) == 0) {
		r.start(r.choose("anytime command", idle))
	}
	w := r.env.World
	pause := r.Interval/2 + time.Duration(w.Draw("workload round", uint64(r.Interval)))
	w.At(w.Now()+pause, func() { r.round(false) })
}

// advance starts the drivers that may start now.
func (r *Runner) advance() {
	r.collectLost()
	for r.driving && r.credit > 0 && len(r.drivers) > 0 {
		if r.next == nil {
			r.next = r.choose("driver", r.drivers)
		}
		if !r.admits(r.next) {
			return
		}
		c := r.next
		r.next = nil
		r.credit--
		if r.start(c) && c.Kind == Singleton {
			r.drivers = nil
		}
	}
}

// admits reports whether a driver may run beside those that are running.
func (r *Runner) admits(c *Command) bool {
	parallel := 0
	for _, i := range r.running {
		switch {
		case i.Kind == Anytime:
		case i.Kind != Parallel || c.Kind != Parallel:
			return false
		default:
			parallel++
		}
	}
	return parallel < r.width
}

func (r *Runner) tally(c *Command) *assertion.Tally {
	for i := range r.Commands {
		if &r.Commands[i] == c {
			return &r.tallies[i]
		}
	}
	panic("template: the command is not in the plan")
}

func (r *Runner) start(c *Command) bool {
	i := &instance{Command: c}
	if i.Process = r.Hosts(r.env.World).Start(c, func(e Exit) { r.exited(i, e) }); i.Process == nil {
		return false
	}
	r.env.Note("workload: %s starts", r.Title(c))
	r.running, r.tally(c).Reached = append(r.running, i), 1
	return true
}

// remove reports whether the command was still running.
func (r *Runner) remove(i *instance) bool {
	k := slices.Index(r.running, i)
	if k < 0 {
		return false
	}
	r.running = slices.Delete(r.running, k, k+1)
	r.driving = r.driving && i.Kind != Singleton
	return true
}

func (r *Runner) exited(i *instance, e Exit) {
	if !r.remove(i) {
		return
	}
	if e.Problem == "" {
		r.env.Note("workload: %s has succeeded", r.Title(i.Command))
		r.tally(i.Command).True = 1
		r.abandoned = r.abandoned && i.Kind != First
	} else {
		r.env.Note("workload: %s %s", r.Title(i.Command), e.Problem)
		r.fail(i, commandFailed, failure.Fields{Text: e.Problem})
	}
	if w := r.env.World; r.driving {
		w.At(w.Now(), r.advance) // outside the event of the command's host
	}
}

func (r *Runner) fail(i *instance, k *failure.Kind, f failure.Fields) {
	f.Reason, r.tally(i.Command).Failed = r.Title(i.Command), 1
	r.env.Fail(k, f, i.Output())
}

func (r *Runner) collectLost() {
	for _, i := range slices.Clone(r.running) {
		if i.Lost() {
			r.remove(i)
			r.incomplete = true
			r.env.Note("workload: a fault has killed %s", r.Title(i.Command))
		}
	}
}

func (r *Runner) killAll() {
	for _, i := range slices.Clone(r.running) {
		r.remove(i)
		r.incomplete = true
		r.env.Note("workload: %s is killed", r.Title(i.Command))
		i.Kill()
	}
}

// Driving reports whether more commands may start. It turns false when a singleton driver ends.
func (r *Runner) Driving() bool {
	r.collectLost()
	return r.driving
}

// Idle reports whether no command is running.
func (r *Runner) Idle() bool {
	r.collectLost()
	return len(r.running) == 0
}

// StopDrivers starts no more drivers. If an eventually command is to follow, it kills the commands that are running.
func (r *Runner) StopDrivers() {
	r.driving = false
	if r.collectLost(); r.last != nil && r.last.Kind == Eventually {
		r.killAll()
	}
}

// TimeOut fails and kills the commands that are running.
func (r *Runner) TimeOut() {
	r.collectLost()
	for _, i := range r.running {
		r.fail(i, commandHung, failure.Fields{Bound: r.Timeout})
	}
	r.killAll()
}

// HasLast reports whether the run has a last command. Call it once the runner is idle after [Runner.StopDrivers].
func (r *Runner) HasLast() bool {
	if r.last != nil && r.last.Kind == Finally && r.incomplete {
		r.last = r.choose("last command", r.find(r.template, Eventually))
	}
	return r.last != nil && !r.abandoned
}

// StartLast starts the last command. It reports false if no host that has it is running.
func (r *Runner) StartLast() bool {
	return slices.ContainsFunc(r.find(r.template, r.last.Kind), func(c *Command) bool {
		return c.Name == r.last.Name && r.start(c)
	})
}

// Finished reports whether any command has run to its end.
func (r *Runner) Finished() bool {
	return slices.ContainsFunc(r.tallies, func(t assertion.Tally) bool { return t.True+t.Failed > 0 })
}

// Summary returns the outcomes of the commands. ledger, which may be nil, has the assertions of the run.
func (r *Runner) Summary(ledger *assertion.Ledger) assertion.Summary {
	var s assertion.Summary
	for _, t := range r.tallies { // several hosts may have the same command
		if last := len(s.Tallies) - 1; last >= 0 && s.Tallies[last].Message == t.Message {
			same := &s.Tallies[last]
			same.Reached, same.True, same.Failed = same.Reached|t.Reached, same.True|t.True, same.Failed|t.Failed
		} else {
			s.Tallies = append(s.Tallies, t)
		}
		s.Workloads |= t.Reached
	}
	if s.Workloads == 0 {
		return s
	}
	if ledger == nil || !slices.ContainsFunc(r.Commands, func(c Command) bool { return ledger.EvaluatedOn(c.Host) }) {
		s.Silent = 1
	}
	return s
}
