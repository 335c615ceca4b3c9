package judge

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/failure"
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
	if r.expect.history && r.play.Answered() == 0 {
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

// notJudged names the properties that the scenario asks for and that could not be judged, each with the reason.
func (r *Run) notJudged() []string {
	asked := namedInvariants(r.scenario)
	if asked == nil {
		asked = checker.Properties()
	}
	if r.expect.replicas {
		asked = append(slices.Clone(asked), script.ReplicasAgree)
	}
	missing := r.watch.Unjudged(asked)
	if s := r.opts.Subject; s != nil {
		for _, name := range asked {
			if slices.Contains(s.Unjudged, name) && !slices.ContainsFunc(missing, func(line string) bool { return strings.HasPrefix(line, name+":") }) {
				missing = append(missing, name+": the subject does not guarantee it")
			}
		}
	}
	missing = append(missing, r.watch.SkippedPromises()...)
	missing = append(missing, r.expect.others...)
	return append(missing, r.untold...)
}

// beyond says what the scenario has asked for that the Raft under test does not have, and "" for nothing.
func (r *Run) beyond() string {
	if s, c := r.opts.Subject, &r.scenario.Cluster; s != nil {
		for _, key := range s.Lacks {
			if key == subject.PreVote && c.PreVote || key == subject.CheckQuorum && c.CheckQuorum {
				return "it has no " + key
			}
		}
	}
	return r.play.Beyond()
}

// cannotTell notes that an expectation could not be judged, since the nodes do not show what it is about.
func (r *Run) cannotTell(property, why string) {
	if line := property + ": " + why; !slices.Contains(r.untold, line) {
		r.untold = append(r.untold, line)
	}
}
