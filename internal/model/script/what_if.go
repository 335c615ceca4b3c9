package script

import (
	"cmp"
	"errors"
	"slices"
)

// NewEntry is the key of the [Setting] that adds an entry to the timeline.
const NewEntry = "timeline.new"

// WhatIf is the [Entry].Activity of an added entry. The label is in the text, so traces and workers keep it.
const WhatIf = "what-if"

// AddsEntry reports whether the key of the setting is [NewEntry].
func (s Setting) AddsEntry() bool { return s.Key == NewEntry }

// SplitAdded separates the settings that add an entry from the others.
func SplitAdded(settings []Setting) (others, added []Setting) {
	for _, s := range settings {
		if s.AddsEntry() {
			added = append(added, s)
		} else {
			others = append(others, s)
		}
	}
	return others, added
}

// Added reports whether the entry has the label [WhatIf].
func (e *Entry) Added() bool { return e.Activity == WhatIf }

// HasTimeline reports whether a scenario has an entry that is not late. A late one must not change how a run begins.
func HasTimeline(s *Scenario) bool {
	return slices.ContainsFunc(s.Timeline, func(e Entry) bool { return !e.Late })
}

// CompareEntries orders a timeline: entries with a time, then milestones, then added entries. An entry's position
// names its random draws, so an added one must not move any other.
func CompareEntries(a, b Entry) int {
	const timed, milestone, added = 0, 1, 2
	rank := func(e *Entry) int {
		switch {
		case e.Added():
			return added
		case e.Trigger.Kind == When:
			return milestone
		}
		return timed
	}
	if rank(&a) == timed && rank(&b) == timed {
		return cmp.Compare(a.Trigger.From, b.Trigger.From)
	}
	return rank(&a) - rank(&b)
}

// addEntry labels an entry, and appends it to a document's timeline.
func addEntry(root, entry *node) error {
	if entry.kind != mapping {
		return errors.New("want one entry, like {at: 1s, crash: n1}")
	}
	timeline, err := root.child("timeline")
	if err != nil {
		return err
	}
	labelAdded(entry)
	entry.name = timeline.name
	if timeline.kind == mapping && len(timeline.pairs) == 0 { // the file has none
		timeline.kind = list
	}
	timeline.items = append(timeline.items, entry)
	return nil
}

// labelAdded gives the label [WhatIf] to an entry, or to all entries of a repeat.
func labelAdded(entry *node) {
	if repeated := (fields{pairs: entry.pairs}).get("timeline"); repeated != nil {
		for _, item := range repeated.items {
			labelAdded(item)
		}
		return
	}
	label := &node{kind: scalar, name: "activity", text: WhatIf, is: text}
	entry.pairs = slices.DeleteFunc(entry.pairs, func(p pair) bool { return p.key == label.name })
	entry.pairs = append(entry.pairs, pair{key: label.name, value: label})
}
