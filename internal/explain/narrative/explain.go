// Package narrative finds the events that led to a violation in a recorded run, and describes them.
package narrative

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/raft"
)

// Violation describes the failure to explain.
type Violation struct {
	Property, Detail string
	// Code and Fields are the failure as data. If Code is empty, they are recovered from Detail.
	Code   string
	Fields failure.Fields
	// Nodes lists the nodes involved. Event is where the violation was detected, or 0 if that was after the run.
	Nodes []raft.NodeID
	Event uint64
	// At is the time of detection; for a check over a window, the window's end.
	At time.Duration
	// Contradicting holds the conflicting operations of a non-linearizable history.
	Contradicting []checker.Operation
	// Culprit is the operation that the checker blames, or nil.
	Culprit *checker.Operation
	// Before holds earlier completed operations on the same key.
	Before []checker.Operation
	// After are operations on the same key that began later.
	After []checker.Operation
	// Parted is the first event at which the unmutated core behaves differently, or 0 if unknown.
	Parted uint64
	// Instead describes the unmutated core's behavior at that event, or is "".
	Instead string
	// Patience is the minimum election timeout, or 0 if unknown.
	Patience time.Duration

	kind *failure.Kind
}

// resolved returns a copy with its kind, which is never nil.
func (v Violation) resolved() *Violation {
	if v.kind = failure.Lookup(v.Property, v.Code); v.Code == "" {
		v.kind, v.Fields, _ = failure.Recognize(v.Property, v.Detail)
	}
	if v.kind == nil {
		v.kind = &failure.Kind{Detail: "{text}"}
		v.Fields.Text = words.Ending(v.Property, v.Detail)
	}
	return &v
}

// is reports whether the violation is of one of the kinds.
func (v *Violation) is(kinds ...*failure.Kind) bool { return slices.Contains(kinds, v.kind) }

func (v *Violation) about(t failure.Topic) bool { return v.kind.About&t != 0 }

// Explanation summarizes a violation and lists the events that led to it.
type Explanation struct {
	// Summary says in a sentence what went wrong.
	Summary string
	// Rule states the Raft rule that was broken, or is "" if none applies.
	Rule string
	// Steps are in the order in which they happened, about a page of them at most.
	Steps []Step
	Context
}

// Context is the part of an explanation that is not tied to single events.
type Context struct {
	// Faults lists the faults injected before the failure that are not among the steps.
	Faults []string
	// Lost lists the changes to files that power failures undid before the failure.
	Lost []string
	// LossesFit reports that a lost change belongs to the state that the failure shows to be missing. It is not proof.
	LossesFit bool
	// Advice lists settings that may apply. StaleRead reports that a read missed a write with no crash in between.
	Advice    []string
	StaleRead bool
	// Cause classifies an availability failure. It and the following fields are empty for other failures.
	Cause Cause
	// Waiting says what each node and the clients were waiting for at the time WaitingAt.
	Waiting   []string
	WaitingAt time.Duration
	// Repeats lists the events that recurred while the cluster was stuck.
	Repeats []string

	// output holds the last lines that a workload command printed before its assertion failed.
	output []string
}

// Section is a titled list of sentences.
type Section struct {
	Title string
	Lines []string
}

// Sections returns the lists that are not empty, in reading order.
func (c *Context) Sections() []Section {
	return slices.DeleteFunc([]Section{
		{"last output of the command", c.output},
		{"state at " + words.Duration(c.WaitingAt), c.Waiting},
		{"what repeats", c.Repeats},
		{"lost in power failures", c.Lost},
		{"other faults and actions before the failure", c.Faults},
		{"advice", c.Advice},
	}, func(s Section) bool { return len(s.Lines) == 0 })
}

// Step is one event, in a plain sentence.
type Step struct {
	Event uint64
	At    time.Duration
	Text  string
	// Notes holds the trailing clauses of Text, which add context to the event.
	Notes []string
	// Fails marks the deadline of a failed check, rather than a cause.
	Fails bool
	// Part distinguishes records that share an event ID, such as messages dropped during the event. The first is 0.
	Part int
}

// mostSteps is how many steps an explanation has at most.
const mostSteps = 36

// weight says how well a step can be spared: the lowest not at all.
type weight int

const (
	itself weight = iota // what was wrong
	fault                // an action of the scenario
	cause                // an event that led to the violation
)

// finder collects the steps of one explanation. All places are of events in the recording.
type finder struct {
	*recording.Run
	steps map[int]weight
	// notes say what an event does not show of itself.
	notes map[int][]string
	// because is what made the difference, to be added to the summary, "" for nothing.
	because string
	// memory says that it is about what outlasts a restart.
	memory bool
	// ballots says that it is about votes, so that each of them is told.
	ballots bool
}

// lasting are the properties that are judged over a time, or at the end of one: what happens at that moment is not to blame.
var lasting = []string{
	script.LeaderPresent, script.CountsHold, script.TimingHolds, script.Progress, script.MembersAgree,
	script.ReplicasAgree,
}

func newFinder(r *recording.Run) *finder {
	return &finder{Run: r, steps: map[int]weight{}, notes: map[int][]string{}}
}

// Explain finds the events and faults that led to a violation. If no single event violated the check, it appends a
// [recording.Check] record to r, once, to mark the time at which the check failed.
func Explain(r *recording.Run, v *Violation) Explanation {
	f := newFinder(r)
	v = v.resolved()
	x := Explanation{Summary: summary(v), Rule: v.kind.Rule}
	f.ballots, f.memory = v.about(failure.Votes), v.about(failure.Disk)
	if len(r.Events) == 0 {
		x.Rule = words.Sentence(x.Rule)
		return x
	}
	end := len(r.Events) - 1
	switch {
	case len(v.Contradicting) > 0:
		end = f.operations(v)
		f.lostWrite(v, &x)
		x.StaleRead = f.staleRead(v, &x)
	case v.Property == script.API:
		end = f.apiViolation(v)
	case v.Property == script.Assertion:
		end = f.assertion(v, &x)
	case slices.Contains(lasting, v.Property):
		end = f.expectation(v, &x)
	default:
		if i := r.Place(v.Event); i >= 0 {
			end = i
			f.follow(i, itself)
			x.Rule = cmp.Or(x.Rule, f.journey(i))
		}
		f.invariant(v, &x, end)
		f.forgottenState(v, &x, end)
	}
	for _, id := range v.Fields.Events {
		f.follow(r.Place(id), itself)
	}
	if f.because != "" {
		x.Summary = words.Insert(x.Summary, "; "+f.because)
	}
	if i := r.Place(v.Parted); i >= 0 {
		f.add(i, itself)
		f.note(i, cmp.Or(v.Instead, words.Faultless))
	}
	x.Lost = f.lostChanges(end, v.Nodes)
	f.addActions(end)
	chosen := f.choose()
	for _, i := range chosen {
		x.Steps = append(x.Steps, f.step(i))
	}
	x.Rule, x.Faults = words.Sentence(x.Rule), f.otherFaults(end, chosen)
	return x
}

// invariant explains a violation that occurred in the event at.
func (f *finder) invariant(v *Violation, x *Explanation, at int) {
	for _, id := range v.Nodes {
		f.accused(id, at, v.Fields.Indexes())
	}
	f.addLossesOf(v.Fields.Indexes(), at)
	if v.about(failure.Votes) {
		f.decodedVotes(v.Fields.Term, at)
	}
	known := func(id raft.NodeID) bool { return id != raft.None && int(id) <= len(f.Nodes) }
	switch fields := &v.Fields; {
	case v.is(failure.MinorityLeader) && known(fields.Node):
		f.unearnedLeadership(fields.Node, fields.Term, at)
		f.formerLeader(fields.Node, fields.Term, x, at)
	case v.is(failure.TwoLeaders) && known(fields.Peer):
		f.ledWithoutAsking(fields.Peer, fields.Term, at)
		f.formerLeader(fields.Peer, fields.Term, x, at)
	case v.Code == "answered-before-commit" && known(fields.Node):
		f.prematureAnswer(v, x, at)
	case v.Code == "entry-deleted" && known(fields.Node):
		f.earlierConflict(v, x, at)
		f.lateAppendSince(v, at)
		f.snapshotSince(v, at)
	case v.is(failure.TwoVotes) && known(fields.Node):
		f.betweenVotes(fields, at)
	case v.Property == script.NoPanic && len(v.Nodes) == 1 && known(v.Nodes[0]):
		f.lastRestart(v.Nodes[0], at)
	}
	if len(v.Nodes) == 1 && v.about(failure.Read) {
		if text := f.waiting(v.Nodes[0], at); text != "" {
			x.Summary, x.Rule = text, words.Replaced
		}
	}
	if text, right := f.findings(v, at); text != "" {
		x.Summary, x.Rule = text, cmp.Or(right, x.Rule)
	}
}

// expectation explains a check that covers a period of time. It returns the last event that can have mattered.
func (f *finder) expectation(v *Violation, x *Explanation) int {
	if last := f.Events[len(f.Events)-1]; last.Kind != recording.Check {
		text := f.Texts.Phrase("the check fails: " + words.Rounded(v.Detail))
		check := recording.Event{ID: max(last.ID, f.Last), At: max(v.At, last.At), Kind: recording.Check, Text: text}
		f.Events = append(f.Events, check)
	}
	f.add(len(f.Events)-1, itself)
	end := len(f.Events) - 2
	var d diagnosis
	if v.unavailable() {
		since, at := f.stall(v, end)
		d = f.diagnose(v, since, at)
		x.Cause, x.Waiting, x.Repeats = d.cause, f.waits(v.Patience, at), f.repeats(since, at)
		x.Waiting = append(x.Waiting, f.openCalls(v.Patience, at)...)
		if d.why == "" {
			x.Waiting = append(x.Waiting, f.lastResponses(since, at)...)
		}
		x.WaitingAt = f.Events[at+1].At
	} else {
		for _, id := range v.Nodes {
			f.accused(id, end, nil)
		}
		if len(v.Nodes) == 0 {
			f.cluster(f.until(v.At, end))
		}
	}
	if why, rule := f.occurrences(v, end); why != "" {
		d.why, d.rule = why, rule
	}
	if d.why != "" {
		x.Summary, x.Rule = x.Summary+", because "+d.why, cmp.Or(d.rule, x.Rule)
	}
	return end
}

// until is the last event up to another that is earlier than a time, which is 0 where it is not known.
func (f *finder) until(t time.Duration, at int) int {
	for t > 0 && at > 0 && f.Events[at].At >= t {
		at--
	}
	return at
}

// summary says in a sentence what went wrong.
func summary(v *Violation) string {
	if text, _, _ := contradiction(v); text != "" {
		return text
	}
	return words.Rounded(v.kind.Headline(v.Fields))
}

// add has an event told.
func (f *finder) add(i int, w weight) {
	if i < 0 {
		return
	}
	if was, ok := f.steps[i]; !ok || w < was {
		f.steps[i] = w
	}
}

// note adds to what is said of an event.
func (f *finder) note(i int, text string) {
	if i >= 0 && !slices.Contains(f.notes[i], text) {
		f.notes[i] = append(f.notes[i], text)
	}
}

// choose returns the events that become steps, in order. It drops the earliest of the least important first.
func (f *finder) choose() []int {
	places := slices.Sorted(maps.Keys(f.steps))
	// A gap does not say when its changes happened.
	places = slices.DeleteFunc(places, func(i int) bool { return f.Events[i].Kind == recording.Gap })
	// A scenario event is redundant next to the boots or timeouts that it caused.
	places = slices.DeleteFunc(places, func(i int) bool {
		if f.Events[i].Kind != recording.Script || len(f.notes[i]) > 0 {
			return false
		}
		effect := f.outcome(i)[0]
		_, shown := f.steps[effect]
		return shown && effect != i
	})
	for w := cause; w > itself && len(places) > mostSteps; w-- {
		spare := len(places) - mostSteps
		places = slices.DeleteFunc(places, func(i int) bool {
			if f.steps[i] == w && spare > 0 {
				spare--
				return true
			}
			return false
		})
	}
	return places[max(0, len(places)-mostSteps):]
}

// step describes an event together with its notes.
func (f *finder) step(i int) Step {
	f.noteBallot(i)
	f.noteRestart(i)
	e := &f.Events[i]
	text := strings.Join(append([]string{f.Sentence(i)}, f.notes[i]...), "; ")
	return Step{
		Event: e.ID, Part: i - f.Place(e.ID), At: e.At, Text: text, Notes: f.notes[i], Fails: e.Kind == recording.Check,
	}
}
