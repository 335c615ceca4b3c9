// Package outline summarizes a run as a short timeline of faults, elections and membership changes. Unlike a
// recording, it is cheap enough to collect during a run of any length.
package outline

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/timeline"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/explain/words"
	"raftsim/internal/fault"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// maxLines is the length of a timeline.
const maxLines = 24

// Line is one entry of a timeline.
type Line struct {
	At   time.Duration
	Text string
}

// Outline collects the timeline of one run. The zero value is ready to use.
type Outline struct {
	// Lines are the first entries of the timeline, and Omitted counts the rest. Both are set when the run ends.
	Lines   []Line
	Omitted int

	now     time.Duration
	terms   map[raftdef.NodeID]raftdef.Term // the last term that each node led
	booted  map[raftdef.NodeID]uint64       // the event of each node's first boot
	members *raftdef.Configuration
}

// Listen returns options that collect the timeline.
func (t *Outline) Listen(o verdict.Options) verdict.Options {
	t.terms = map[raftdef.NodeID]raftdef.Term{}
	t.booted = map[raftdef.NodeID]uint64{}
	return verdict.Listen(o, t.event, t.end)
}

func (t *Outline) addf(format string, args ...any) {
	if len(t.Lines) == maxLines {
		t.Omitted++
		return
	}
	t.Lines = append(t.Lines, Line{t.now, fmt.Sprintf(format, args...)})
}

func (t *Outline) event(r *verdict.Run, e *sim.Event) {
	t.observe(r)
	t.now = e.At
	switch e.Kind {
	case sim.EventCrash, sim.EventPause, sim.EventWipe, sim.EventClock:
		if _, origin := r.World().Faults().Acting(); origin == fault.Timeline || origin == fault.Code {
			t.addf("%s", words.Event(e)) // a test describes its faults itself
		}
	case sim.EventHalt, sim.EventResume:
		t.addf("%s", words.Event(e))
	case sim.EventBoot:
		t.booted[e.Node] = cmp.Or(t.booted[e.Node], uint64(e.ID))
		if e.At > 0 {
			t.addf("%s", words.Event(e))
		}
	}
}

// observe records the elections and membership changes of the previous event.
func (t *Outline) observe(r *verdict.Run) {
	for _, n := range r.Watch().Nodes() {
		if n.Seen.Role == raftdef.Leader && n.Seen.Term != t.terms[n.ID] {
			t.terms[n.ID] = n.Seen.Term
			if r.Watch().TermsUnknown() {
				t.addf("%v is taken for the leader, by its log", n.ID)
			} else {
				t.addf("%v becomes leader of term %d", n.ID, n.Seen.Term)
			}
		}
	}
	was, now := t.members, r.Watch().Members.Configuration
	t.members = now
	if was == nil || was == now {
		return
	}
	for _, n := range r.Watch().Nodes() {
		switch id := n.ID; {
		case now.Voter(id) && !was.Voter(id):
			t.addf("%v joins as a voter", id)
		case now.Member(id) && !was.Member(id):
			t.addf("%v joins as a learner", id)
		case !now.Member(id) && was.Member(id):
			t.addf("%v leaves the cluster", id)
		}
	}
}

// end merges the record of faults with the events.
func (t *Outline) end(r *verdict.Run) {
	t.observe(r)
	started := map[int]*timeline.Started{}
	for _, s := range r.Started() {
		s.Groups = words.Among(s.Groups, func(id raftdef.NodeID) bool {
			first, booted := t.booted[id]
			return booted && (s.EndEvent == 0 || first < s.EndEvent)
		})
		started[s.Entry] = &s
	}
	var actions []Line
	for _, f := range r.World().Faults().All() {
		if s := started[f.Entry]; f.Origin == fault.Timeline && s != nil {
			actions = append(actions, entryLines(f, &r.Scenario().Timeline[f.Entry], s)...)
		} else if f.Origin.Test() && f.Noteworthy() && !f.Steers() {
			actions = append(actions, Line{f.Start.At, words.Fault(f)})
		}
	}
	t.Lines = append(actions, t.Lines...)
	slices.SortStableFunc(t.Lines, func(a, b Line) int { return cmp.Compare(a.At, b.At) })
	t.Omitted += max(0, len(t.Lines)-maxLines)
	t.Lines = t.Lines[:min(len(t.Lines), maxLines)]
}

// entryLines describes the start and the end of a timeline entry, unless its events already have.
func entryLines(f *fault.Fault, e *script.Entry, s *timeline.Started) (lines []Line) {
	shown := false
	switch e.Action.(type) {
	case script.Crash, script.Restart, script.Pause, script.Wipe, script.SetClock:
		shown = s.After == ""
	}
	if !shown {
		lines = append(lines, Line{s.At, words.Action(e, s)})
	}
	if s.EndEvent != 0 && (!shown || len(s.Kept) > 0) {
		lines = append(lines, Line{f.End.At, words.ActionEnd(e, s)})
	}
	return lines
}
