package report

import (
	"cmp"
	"maps"
	"slices"

	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/raft/raftdef"
)

// mostSteps is how many steps a page tells of a run that nothing is wrong with.
const mostSteps = 48

// MarkFailure shortens the step of a failed check, whose message is the headline. For an outage, it moves that step and
// the page's marker to the middle, because the check may run long after the recovery.
func MarkFailure(p *Page, middle narrative.Moment) {
	last := len(p.Steps) - 1
	if !p.Steps[last].Fails {
		return
	}
	p.Steps = slices.Clone(p.Steps)
	p.Steps[last].Text = "the check fails"
	if middle.Event == 0 {
		return
	}
	p.Steps, p.Event = p.Steps[:last], middle.Event
	marker := narrative.Step{Event: middle.Event, At: middle.At, Text: "the outage is in progress", Fails: true}
	i, isStep := slices.BinarySearchFunc(p.Steps, marker, func(a, b narrative.Step) int {
		return cmp.Or(cmp.Compare(a.Event, b.Event), a.Part-b.Part)
	})
	if !isStep {
		p.Steps = slices.Insert(p.Steps, i, marker)
	}
	p.marksOutage = true
}

// milestones are the events that matter in any run: the first election and the way of the first write in full, then each fault and who came to
// lead after it.
func milestones(r *recording.Run) []narrative.Step {
	why := map[int]bool{}
	if len(r.Actions) > 0 {
		why[r.Actions[0].From] = true
	}
	elected := elections(r)
	if len(elected) > 0 {
		election(r, elected[0], why)
		firstWrite(r, elected[0], why)
	}
	later := slices.Clone(elected)
	for i := range r.Events {
		if e := &r.Events[i]; e.Kind == recording.Crash || e.Kind == recording.Script && r.Texts.Text(e.Text) != words.Acts {
			later = append(later, i)
		}
	}
	slices.Sort(later)
	for _, i := range later {
		if len(why) >= mostSteps {
			break
		}
		why[i] = true
	}
	var steps []narrative.Step
	for _, i := range slices.Sorted(maps.Keys(why)) {
		if e := &r.Events[i]; e.Kind != recording.Gap {
			steps = append(steps, narrative.Step{Event: e.ID, Part: i - r.Place(e.ID), At: e.At, Text: r.Sentence(i)})
		}
	}
	return steps
}

// election marks the messages that a leader was elected with, and why it stood.
func election(r *recording.Run, leads int, why map[int]bool) {
	candidate := r.Events[leads].Node
	for i := leads; i >= 0 && len(why) < mostSteps/2; i-- {
		switch e := &r.Events[i]; {
		case e.Kind == recording.ElectionTimer && e.Node == candidate:
			why[i] = true
			return
		case e.Kind == recording.AskVote && e.From == candidate, e.Kind == recording.Vote && e.Node == candidate, i == leads:
			why[i] = true
		}
	}
}

// firstWrite marks the way of the first write that a client was told is done: from its request to the answer.
func firstWrite(r *recording.Run, after int, why map[int]bool) {
	for i := after; i < len(r.Events); i++ {
		if e := &r.Events[i]; !e.Written {
			continue
		}
		var way []int
		for k := i; k > after; {
			way = append(way, k)
			if r.Events[k].Kind == recording.Request {
				for _, k := range way {
					why[k] = true
				}
				return
			}
			k = r.CausedBy(k)
		}
	}
}

// elections are the places of the events at which nodes became leader.
func elections(r *recording.Run) []int {
	var all []int
	for n := range r.Nodes {
		was := raftdef.Follower
		for _, s := range r.Nodes[n].States {
			if s.Role == raftdef.Leader && was != raftdef.Leader {
				all = append(all, s.Event)
			}
			was = s.Role
		}
	}
	slices.Sort(all)
	return all
}
