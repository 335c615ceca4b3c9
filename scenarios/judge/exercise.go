package judge

import (
	"fmt"

	"raftsim/internal/failure"
	"raftsim/scenarios/internal/engine/capability"
	"raftsim/scenarios/script"
	"raftsim/scenarios/subject"
)

// notExercised says what the scenario wanted to try and this run did not, so that a vacuous pass shows as one.
func (r *Run) notExercised() []string {
	// Where nothing is to be committed, that nothing was is no lack.
	missing := r.play.Untried(r.wantsNoCommits)
	say := func(format string, args ...any) { missing = append(missing, fmt.Sprintf(format, args...)) }
	for _, l := range r.expect.within {
		if !l.happened {
			say("leader within %d terms: there was no %s to count from", l.Terms, l.Of)
		}
	}
	missing = append(missing, r.progress.notExercised()...)
	if strangers := r.watch.Strangers(); len(strangers) > 0 && (r.expect.replicas || r.expect.membership) {
		say("%s: wiped and never added again, so its state was not checked", failure.List(strangers))
	}
	if r.expect.history && r.play.Answered() == 0 && r.watch.Capabilities().Has(capability.Writes) {
		say("history: no operation completed, so it is trivially linearizable")
	}
	c, n := r.play.World.Counters(), &r.scenario.Network
	for _, fault := range []struct {
		set   script.PPM
		count uint64
		what  string
	}{{n.Loss, c.Lost, "loss: no message was lost"}, {n.Duplicate, c.Duplicated, "duplicate: no message was duplicated"}, {n.Reorder, c.Reordered, "reorder: no message was reordered"}} {
		if fault.set > 0 && fault.count == 0 {
			say("network: %s", fault.what)
		}
	}
	return missing
}

// wantsNoCommits says whether the file expects that nothing is committed while an entry lasts, or
// where it happens.
func (r *Run) wantsNoCommits(e *script.Entry) bool {
	for _, x := range r.scenario.Expect {
		c, ok := x.Want.(script.Counts)
		if !ok || c.To == 0 || c.To <= e.Trigger.From || c.From > max(e.Trigger.From, e.Trigger.To) {
			continue
		}
		for _, k := range c.Comparisons {
			if k.Metric == script.Commits && k.Holds(0) && !k.Holds(1) {
				return true
			}
		}
	}
	return false
}

// beyond says what the scenario has asked for that the Raft under test does not have, and "" for nothing.
func (r *Run) beyond() string {
	switch s, c := r.opts.Subject, &r.scenario.Cluster; {
	case c.PreVote && !s.Has(subject.PreVote):
		return "it has no " + subject.PreVote
	case c.CheckQuorum && !s.Has(subject.CheckQuorum):
		return "it has no " + subject.CheckQuorum
	}
	return r.play.Beyond()
}
