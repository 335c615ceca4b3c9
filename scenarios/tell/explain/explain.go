// Package explain finds the events that led to a violation in a recorded run, and describes them.
package explain

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/failure"
	"raftsim/raft"
	"raftsim/scenarios/script"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/tell/recording"
	"raftsim/scenarios/tell/words"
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
}

// Section is a titled list of sentences.
type Section struct {
	Title string
	Lines []string
}

// Sections returns the lists that are not empty, in reading order.
func (c *Context) Sections() []Section {
	return slices.DeleteFunc([]Section{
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
		x.Rule, x.StaleRead = cmp.Or(x.Rule, f.lostWrite(v)), f.staleRead(v)
	case slices.Contains(lasting, v.Property):
		end = f.expectation(v, &x)
	default:
		if i := r.Place(v.Event); i >= 0 {
			end = i
			f.follow(i, itself)
			x.Rule = cmp.Or(x.Rule, f.journey(i))
		}
		f.invariant(v, &x, end)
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
	x.Lost = f.lostChanges(end)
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
		x.Cause, x.Waiting, x.Repeats = d.cause, f.waits(at), f.repeats(since, at)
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

// mostCauses bounds how far one event is followed back.
const mostCauses = 64

// follow has an event told, and what caused it as far as that matters: messages that changed something, requests, timers.
func (f *finder) follow(i int, w weight) {
	for range mostCauses {
		for w != itself && i >= 0 && f.silent(i) {
			i = f.CausedBy(i)
		}
		if i < 0 {
			return
		}
		e := &f.Events[i]
		if was, ok := f.steps[i]; ok && was <= w {
			return
		}
		if w == itself || f.matters(i) {
			f.add(i, w)
		}
		w = max(w, cause)
		switch e.Kind {
		case recording.Entries:
			f.leadership(e.From, i)
		case recording.ElectionTimer:
			f.unheard(e.Node, i)
			return
		case recording.Timer, recording.Request, recording.Boot:
			return
		case recording.AskVote:
			if s := f.handedOver(i); s >= 0 {
				f.add(s, w)
				return
			}
		case recording.Reply:
			if got := f.acknowledged(i); got >= 0 {
				i = got
				continue
			}
		}
		i = f.CausedBy(i)
	}
}

// silent says whether an event is a moment of the scenario at which it asked for nothing new.
func (f *finder) silent(i int) bool {
	return f.Events[i].Kind == recording.Script && f.Texts.Text(f.Events[i].Text) == words.Acts
}

// handedOver is the place at which a leader was asked to hand leadership over that tells another to stand for election, -1 for a candidate's message.
func (f *finder) handedOver(i int) int {
	e := &f.Events[i]
	if e.RPC != raft.MsgTimeoutNow {
		return -1
	}
	for _, a := range slices.Backward(f.actionsUpTo(i - 1)) {
		if _, ok := a.Entry.Action.(script.Transfer); ok {
			return a.From
		}
	}
	return -1
}

// acknowledged is the place at which a follower got the last entry that its acknowledgement made the leader commit, -1 where that did not happen. The
// message before the acknowledgement may have brought an earlier one.
func (f *finder) acknowledged(i int) int {
	e := &f.Events[i]
	commit := f.Nodes[e.Node-1].At(i).Commit
	if commit <= f.Nodes[e.Node-1].At(i-1).Commit {
		return -1
	}
	t := &f.Nodes[e.From-1]
	for k := f.last(t, i); k >= 0; k-- {
		if t.Before(k).LastIndex < commit && commit <= t.States[k].LastIndex {
			return t.States[k].Event
		}
	}
	return -1
}

// matters says whether an event that led to something is worth a line: it changed who leads, what a log holds or what is committed.
func (f *finder) matters(i int) bool {
	switch e := &f.Events[i]; e.Kind {
	case recording.Script, recording.Crash, recording.ElectionTimer:
		return true
	case recording.Vote, recording.AskVote:
		return f.ballots || f.stands(i)
	case recording.Wake, recording.Gap, recording.Lost:
		return false
	default:
		if e.Entries > 0 && f.Nodes[e.Node-1].At(i).Decoded { // the effect shows only in the reply
			return true
		}
		for n := range f.Nodes {
			t := &f.Nodes[n]
			now, was := t.At(i), t.At(i-1)
			if now.Event == i && (now.Role != was.Role || now.Term != was.Term || now.LastIndex != was.LastIndex || now.LastTerm != was.LastTerm || now.Commit != was.Commit) {
				return true
			}
		}
		return false
	}
}

// stands says whether some node became candidate or leader at an event.
func (f *finder) stands(i int) bool {
	for n := range f.Nodes {
		t := &f.Nodes[n]
		if now, was := t.At(i), t.At(i-1); now.Event == i && now.Role != was.Role && (now.Role == raft.Candidate || now.Role == raft.Leader) {
			return true
		}
	}
	return false
}

// accused has told what made a node what it was at an event: its role, its vote, what it has at some places of its log, and what it did not know.
func (f *finder) accused(id raft.NodeID, at int, indexes []raft.Index) {
	if id == raft.None || int(id) > len(f.Nodes) {
		return
	}
	t := &f.Nodes[id-1]
	now := t.At(at)
	role, vote := false, false
	for k := f.last(t, at); k >= 0 && !(role && vote); k-- {
		was, is := t.Before(k), &t.States[k]
		if !role && (was.Role != is.Role || was.Term != is.Term) {
			role = true
			f.follow(is.Event, cause)
		}
		if !vote && f.ballots && (was.Vote != is.Vote || was.Term != is.Term) && is.Vote != raft.None {
			vote = true
			f.follow(is.Event, cause)
		}
	}
	if now.Role == raft.Leader {
		f.leadership(id, at)
	}
	for _, i := range indexes {
		f.entry(t, i, at)
	}
	f.spells(id, at)
	f.losses(t, at, indexes)
	f.deposed(id, at)
}

// cluster has told why the cluster is as it is at an event, where no node is to blame: who leads and how that came, who is down, and what is wrong with
// the others. It returns whether no node can reach a majority.
func (f *finder) cluster(at int) bool {
	for i := range f.Nodes {
		t := &f.Nodes[i]
		now := t.At(at)
		switch {
		case now.Event < 0:
			continue
		case !now.Up || now.Paused:
			f.fell(t.ID, at)
			continue
		case now.Role == raft.Leader:
			f.leadership(t.ID, at)
			f.deposed(t.ID, at)
		case now.Role == raft.Candidate:
			f.follow(f.stood(t.ID, now.Term, at), cause)
		}
		f.spells(t.ID, at)
	}
	return f.powerless(at)
}

// unreached says in a summary why the cluster stood still.
const unreached = "no node could reach a majority"

// powerless has told since when no node can reach a majority, where that is so at an event. It returns whether it is.
func (f *finder) powerless(at int) bool {
	for i := range f.Spells {
		if s := &f.Spells[i]; s.Kind == recording.NoMajority && s.Holds(at) {
			f.add(s.From, cause)
			f.note(s.From, "from now on "+s.Text)
			return true
		}
	}
	return false
}

// last is the place of a node's state at an event, -1 for none.
func (f *finder) last(t *recording.Track, at int) int {
	k, found := slices.BinarySearchFunc(t.States, at, func(s recording.State, at int) int { return cmp.Compare(s.Event, at) })
	if !found {
		k--
	}
	return k
}

// entry has told how a node got what it has at an index, and that it took it for committed.
func (f *finder) entry(t *recording.Track, i raft.Index, at int) {
	got, committed := false, false
	for k := f.last(t, at); k >= 0 && !(got && committed); k-- {
		was, is := t.Before(k), &t.States[k]
		grown := was.LastIndex < i && i <= is.LastIndex
		replaced := i <= was.LastIndex && is.LastIndex <= was.LastIndex && (is.LastTerm != was.LastTerm || is.LastIndex < i)
		if !got && (grown || replaced) {
			got = grown
			f.follow(is.Event, cause)
		}
		if !committed && was.Commit < i && i <= is.Commit {
			committed = true
			f.follow(is.Event, cause)
		}
	}
}

// leadership has told how a node that leads at an event came to it: who voted for it, and why it stood.
func (f *finder) leadership(id raft.NodeID, at int) {
	if id == raft.None || int(id) > len(f.Nodes) {
		return
	}
	t := &f.Nodes[id-1]
	k := f.last(t, at)
	for k >= 0 && t.States[k].Role != raft.Leader {
		k--
	}
	for k >= 0 && t.Before(k).Role == raft.Leader && t.Before(k).Term == t.States[k].Term {
		k--
	}
	if k < 0 {
		return
	}
	f.elected(id, t.States[k].Event, cause)
}

// elected has told the election that ended with a node as leader at an event.
func (f *finder) elected(id raft.NodeID, leads int, w weight) {
	if was, ok := f.steps[leads]; ok && was <= w && leads != 0 {
		return
	}
	term := f.Nodes[id-1].At(leads).Term
	f.add(leads, w)
	if !f.ballots {
		f.follow(f.stood(id, term, leads), w)
		return
	}
	f.follow(f.CausedBy(leads), w)
	for i := leads - 1; i >= 0; i-- {
		e := &f.Events[i]
		if e.Node == id && f.Nodes[id-1].At(i).Term != term {
			return
		}
		if e.Kind == recording.Vote && e.Node == id {
			f.follow(i, w)
		}
	}
}

// stood is the place at which a node became candidate of a term, -1 where that was not recorded.
func (f *finder) stood(id raft.NodeID, term raft.Term, before int) int {
	t := &f.Nodes[id-1]
	for k := f.last(t, before); k >= 0 && t.States[k].Term == term; k-- {
		if was := t.Before(k); t.States[k].Role == raft.Candidate && (was.Role != raft.Candidate || was.Term != term) {
			return t.States[k].Event
		}
	}
	return -1
}

// unheard has told why a node whose election timer ran out had heard nothing from the leader that it followed.
func (f *finder) unheard(id raft.NodeID, at int) {
	f.spells(id, at)
	leader := f.Nodes[id-1].At(at - 1).Leader
	if leader == raft.None || leader == id || int(leader) > len(f.Nodes) {
		return
	}
	f.fell(leader, at)
	f.spells(leader, at)
}

// fell has told when a node went down that is down at an event, or froze.
func (f *finder) fell(id raft.NodeID, at int) {
	t := &f.Nodes[id-1]
	runs := func(s recording.State) bool { return s.Up && !s.Paused }
	k := f.last(t, at)
	if k < 0 || runs(t.States[k]) {
		return
	}
	for k > 0 && !runs(t.States[k-1]) {
		k--
	}
	f.add(t.States[k].Event, cause)
	f.restarted(id, t.States[k].Event, at) // a start that failed
}

// spells has told what was wrong with a node at an event: its clock, its disk, its links.
func (f *finder) spells(id raft.NodeID, at int) {
	for i := range f.Spells {
		if s := &f.Spells[i]; s.Node == id && s.Holds(at) {
			f.add(f.origin(s), cause)
		}
	}
}

// losses has told where a restart lost something of a node's log, the last time that it did. Where it is about some entries, they have to be among
// what was lost.
func (f *finder) losses(t *recording.Track, at int, about []raft.Index) {
	for k := f.last(t, at); k > 0 && f.memory; k-- {
		was, is := t.Before(k), &t.States[k]
		if is.LastIndex >= was.LastIndex || f.Events[is.Event].Kind != recording.Boot || is.Shows != subject.ShowsAll {
			continue
		}
		if len(about) > 0 && !slices.ContainsFunc(about, func(i raft.Index) bool { return is.LastIndex < i && i <= was.LastIndex }) {
			continue
		}
		f.add(is.Event, cause)
		f.note(is.Event, unsaved(t.ID, &was, is))
		if was.DurableIndex > is.LastIndex {
			f.saved(t, is.LastIndex+1, k)
		}
		for j := k - 1; j >= 0; j-- {
			if t.Before(j).Up && !t.States[j].Up {
				f.add(t.States[j].Event, cause)
				return
			}
		}
		return
	}
}

// deposed has told the election of whoever led the latest term at an event while a node took itself for the leader of an earlier one.
func (f *finder) deposed(id raft.NodeID, at int) {
	now := f.Nodes[id-1].At(at)
	if now.Role != raft.Leader || !now.Up {
		return
	}
	leader, term := raft.None, now.Term
	for n := range f.Nodes {
		t := &f.Nodes[n]
		k := f.last(t, at)
		for k >= 0 && t.States[k].Role != raft.Leader {
			k--
		}
		if k >= 0 && t.States[k].Term > term {
			leader, term = t.ID, t.States[k].Term
		}
	}
	if leader == raft.None {
		return
	}
	f.leadership(leader, at)
	f.note(at, words.Unaware(id, leader, term))
	f.spells(leader, at)
}

// origin returns the event that started a spell, preferring the scenario's action to its delivery at the node.
func (f *finder) origin(s *recording.Spell) int {
	if c := f.CausedBy(s.From); c >= 0 && s.Kind == recording.Timeouts {
		return c
	}
	return s.From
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
