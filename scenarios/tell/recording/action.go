package recording

import (
	"regexp"
	"slices"
	"strconv"
	"time"

	"raftsim/raft"
	"raftsim/scenarios/play"
	"raftsim/scenarios/script"
	"raftsim/scenarios/tell/words"
)

// Action is a timeline entry that started during the run.
type Action struct {
	Entry *script.Entry
	// From and To are the indexes of the events that started and ended it. To is -1 if it did not end.
	From, To int
	Text     string
	// Nodes are the nodes that its selector picked.
	Nodes []raft.NodeID
	// Groups are the sides of a partition, or the senders and receivers of an action on links.
	Groups [][]raft.NodeID
}

// mention is a line that the scenario logged about a timeline entry.
type mention struct {
	event, line int
	text        string
	// described is true if the event's text already lists its effects, such as the nodes that crashed.
	described bool
}

var (
	entryLine = regexp.MustCompile(`^line (\d+): (.*)$`)
	entryEnds = regexp.MustCompile(`( ends| restart| go on| resume| released)$`)
)

// mention records a line that the scenario logged during the current event.
func (r *Recorder) mention(note string) {
	m := entryLine.FindStringSubmatch(note)
	if m == nil {
		return
	}
	if line, err := strconv.Atoi(m[1]); err == nil {
		r.mentions = append(r.mentions, mention{r.main, line, m[2], len(r.parts) > 0})
	}
}

// resolveActions matches the logged lines with the entries that started, and describes their events. It runs once, at
// the end, because listing the started entries takes time proportional to the timeline.
func (r *Recorder) resolveActions() {
	type start struct {
		at   time.Duration
		line int
	}
	timeline := r.Scenario.Timeline
	pending := map[start][]play.Started{}
	for _, s := range r.run.Started() {
		key := start{s.At, timeline[s.Entry].Position.Line}
		pending[key] = append(pending[key], s)
	}
	var started []play.Started // parallel to r.Actions
	open := map[int][]int{}    // by line, the actions that have yet to end
	last := -1
	describe := func(m *mention, entry *script.Entry, text string) {
		e := &r.Events[m.event]
		if m.event == last {
			e.Text = r.Texts.Phrase(r.Texts.Text(e.Text) + "; " + text)
		} else if !m.described || !selfDescribing(entry.Action) {
			e.Text = r.Texts.Phrase(text)
		}
		last = m.event
	}
	for i := range r.mentions {
		m := &r.mentions[i]
		key := start{r.Events[m.event].At, m.line}
		switch ends := entryEnds.MatchString(m.text); {
		case ends && len(open[m.line]) > 0:
			due := slices.IndexFunc(open[m.line], func(k int) bool { return r.Actions[k].Entry.Trigger.To == key.at })
			due = max(due, 0)
			k := open[m.line][due]
			open[m.line] = slices.Delete(open[m.line], due, due+1)
			r.Actions[k].To = m.event
			describe(m, r.Actions[k].Entry, words.ActionEnd(r.Actions[k].Entry, &started[k]))
		case !ends && len(pending[key]) > 0:
			s := pending[key][0]
			pending[key] = pending[key][1:]
			a := Action{Entry: &timeline[s.Entry], From: m.event, To: -1, Nodes: s.Nodes, Groups: s.Groups}
			a.Text = words.Action(a.Entry, &s)
			if a.Entry.Trigger.Ends() {
				open[m.line] = append(open[m.line], len(r.Actions))
			}
			r.Actions, started = append(r.Actions, a), append(started, s)
			describe(m, a.Entry, a.Text)
		}
	}
	for _, a := range r.Actions {
		r.Spells = append(r.Spells, Spell{Kind: ByScenario, From: a.From, To: a.To, Text: a.Text})
	}
}

// selfDescribing reports whether the simulation's events describe an action more exactly than the scenario does.
func selfDescribing(a script.Action) bool {
	switch a.(type) {
	case script.Crash, script.Pause, script.Wipe, script.SetClock, script.RotDisk:
		return true
	}
	return false
}
