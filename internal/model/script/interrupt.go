package script

import (
	"strconv"

	"raftsim/internal/model/interruption"
)

// Interrupt runs an activity, injects a fault at one of its steps, and probes the cluster. It comes after all other
// checks, except that the cluster's formation can only be interrupted at the start.
type Interrupt struct {
	interruption.Trial
	// Without names the faults that the probes must not inject.
	Without []string
	// Load is the load under which the subject takes a snapshot.
	Load SnapshotLoad
}

// Key implements [Want].
func (Interrupt) Key() string { return "interrupt" }

// Spares implements [Recruiter].
func (in Interrupt) Spares() int { return in.Joiners() }

// trialKeys qualify an [Interrupt].
var trialKeys = []string{"backlog", "step", "fault", "then"}

// Interrupt returns the scenario's expectation of that kind, and reports whether it has one.
func (s *Scenario) Interrupt() (Interrupt, bool) {
	for _, e := range s.Expect {
		if want, ok := e.Want.(Interrupt); ok {
			return want, true
		}
	}
	return Interrupt{}, false
}

func (r *reader) interrupt(f fields, want pair, without []string) (Interrupt, bool) {
	before := len(r.errs) + r.more
	in := Interrupt{Without: without}
	in.Activity, _ = r.word(want.value, "activity", interruption.Names())
	if n := f.get("backlog"); n != nil {
		in.Backlog, _ = r.integer(n, 1, interruption.MaxBacklog)
	}
	if n := f.get("step"); n != nil {
		in.Step = r.stepName(n)
	}
	if n := f.get("fault"); n != nil {
		in.Fault, _ = r.word(n, "fault", interruption.Faults())
	}
	if n := f.get("then"); n != nil {
		in.Then, _ = r.word(n, "second activity", interruption.RequestedNames())
	}
	in.Load, _ = r.snapshotLoad(f, "", false)
	for i := range r.to.Timeline {
		e := &r.to.Timeline[i]
		e.Late = e.Late || (e.Added() && in.Activity == interruption.Formation) // that trial begins at time 0
	}
	_, repeated := r.to.Interrupt()
	switch hasFault := f.get("fault") != nil; {
	case repeated:
		r.at(want.pos, "a scenario can interrupt only one activity; use then for a second one")
	case hasFault != (f.get("step") != nil):
		r.at(want.pos, "step and fault go together; without both, a replay lists the steps")
	case in.Activity == interruption.Formation && HasTimeline(r.to):
		r.on(want.value, "the formation is interrupted from the first boot on, so remove the timeline")
	case f.get("then") != nil && !interruption.IsolatesLeader(in.Fault):
		r.on(f.get("then"), "then starts an activity under the next leader; add a step, and fault: isolate-leader")
	}
	return in, len(r.errs)+r.more == before
}

func (r *reader) stepName(n *node) string {
	name, ok := r.scalar(n, "a step like leader-sends-entries-to-target")
	if ok && !interruption.ValidStep(name) {
		r.on(n, "%s is not a step like start or leader-sends-entries-to-target; without step and fault, a replay "+
			"lists the steps", quote(name))
	}
	return name
}

func (w *writer) interrupt(want Interrupt) {
	w.provocation("interrupt", want.Activity, want.Without)
	if want.Backlog > 0 {
		w.key(4, "backlog", strconv.Itoa(want.Backlog))
	}
	if want.Fault != "" {
		w.key(4, "step", want.Step)
		w.key(4, "fault", want.Fault)
	}
	if want.Then != "" {
		w.key(4, "then", want.Then)
	}
	w.snapshotLoad(want.Load)
}
