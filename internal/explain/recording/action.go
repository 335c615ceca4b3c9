package recording

import (
	"cmp"
	"slices"

	"raftsim/internal/engine/timeline"
	"raftsim/internal/explain/words"
	"raftsim/internal/fault"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// Action is a timeline entry that started during the run, or another fault that has had an effect.
type Action struct {
	// Either Entry or Fault is set.
	Entry *script.Entry
	Fault *fault.Fault
	// From and To are the indexes of the events that started and ended it. To is -1 if it did not end.
	From, To int
	Text     string
	// Nodes are the nodes that its selector picked.
	Nodes []raftdef.NodeID
	// Groups are the sides of a partition, or the senders and receivers of an action on links.
	Groups [][]raftdef.NodeID
	// Held lists the links on which it holds back all messages.
	Held []fault.Link
}

func heldBy(f *fault.Fault) []fault.Link {
	if f.Kind != "hold" || f.Selective {
		return nil
	}
	return f.Links
}

// Scripted returns the action of a timeline entry, or nil for another fault.
func (a *Action) Scripted() script.Action {
	if a.Entry == nil {
		return nil
	}
	return a.Entry.Action
}

// resolveActions describes the events in which timeline entries started and ended. It runs once, at the end, because
// listing the started entries takes time proportional to the timeline.
func (r *Recorder) resolveActions() {
	started := slices.DeleteFunc(r.run.Started(), func(s timeline.Started) bool { return s.Event == 0 })
	slices.SortStableFunc(started, func(a, b timeline.Started) int { return cmp.Compare(a.Event, b.Event) })
	rewritten := map[int]bool{}
	describe := func(i int, entry *script.Entry, s *timeline.Started, text string) {
		e := &r.Events[i]
		switch {
		case rewritten[i]:
			e.Text = r.Texts.Phrase(r.Texts.Text(e.Text) + "; " + text)
		case !e.effects || !selfDescribing(entry.Action) || len(s.Files) > 0:
			e.Text = r.Texts.Phrase(text)
		case s.After != "" && s.Event == e.ID: // the effects include the writes that a crash has lost
			e.Text = r.Texts.Phrase(words.Moment(entry, s) + ", " + r.Texts.Text(e.Text))
		}
		rewritten[i] = true
	}
	faults := map[int]*fault.Fault{}
	for _, f := range r.run.World().Faults().All() {
		if f.Origin == fault.Timeline {
			faults[f.Entry] = f
		}
	}
	for _, s := range started {
		a := Action{Entry: &r.Scenario.Timeline[s.Entry], From: r.recordOf(s.Event), To: -1, Nodes: s.Nodes, Groups: s.Groups}
		s.Groups = words.Among(s.Groups, func(id raftdef.NodeID) bool {
			return slices.ContainsFunc(r.Nodes[id-1].States, func(n State) bool {
				return n.Up && (s.EndEvent == 0 || r.Events[n.Event].ID < s.EndEvent)
			})
		})
		a.Text, a.Held = words.Action(a.Entry, &s), heldBy(faults[s.Entry])
		describe(a.From, a.Entry, &s, a.Text)
		if s.EndEvent != 0 {
			a.To = r.placeOf(faults[s.Entry].End)
			describe(a.To, a.Entry, &s, words.ActionEnd(a.Entry, &s))
		}
		r.Actions = append(r.Actions, a)
		r.Spells = append(r.Spells, Spell{Kind: ByScenario, From: a.From, To: a.To, Text: a.Text})
	}
}

// recordOf returns the index of an event, or of the next record if the event was omitted.
func (r *Recorder) recordOf(id uint64) int {
	if i := r.Place(id); i >= 0 {
		return i
	}
	i, _ := slices.BinarySearchFunc(r.Events, id, func(e Event, id uint64) int { return cmp.Compare(e.ID, id) })
	return min(i, len(r.Events)-1)
}

// selfDescribing reports whether the simulation's events describe an action more exactly than the scenario does.
func selfDescribing(a script.Action) bool {
	switch a.(type) {
	case script.Crash, script.Pause, script.Wipe, script.SetClock, script.RotDisk:
		return true
	}
	return false
}
