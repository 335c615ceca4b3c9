package narrative

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/explain/recording"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// This file describes the whole period of an outage.

// Outage is the period for which a failed check has seen no service.
type Outage struct {
	From, To time.Duration
	// First and Last are the indexes of the first and the last event within it.
	First, Last int
}

// OutageOf returns the outage that an explanation is about, or nil.
func OutageOf(c *Context) *Outage { return c.outage }

// findOutage returns the period of a stall, or nil if the cluster works, perhaps while a node lags or a change waits.
func findOutage(q query, v *Violation) *Outage {
	if v.laggard() != raftdef.None && led(v) || v.Property == script.MembersAgree || v.since < 0 {
		return nil
	}
	last := q.outageEnd(v)
	if v.measuresOutage() && v.Fields.From < v.Fields.To {
		return &Outage{From: v.Fields.From, To: v.Fields.To, First: min(v.since+1, last), Last: last}
	}
	from, to := q.Events[v.since].At, cmp.Or(recording.StoppedAt(q.Run), q.Events[last+1].At)
	if to-from <= v.Patience { // an ordinary gap between commits
		return nil
	}
	return &Outage{From: from, To: to, First: v.since, Last: last}
}

// pinLeaders pins every start and end of a leadership between two events. Of more than four leaderships, it pins the
// first two and the last, and counts the others.
func pinLeaders(f *finder, since, at int) {
	const most = 4
	all := leaderships(f.query, -1, at)[max(len(leaderships(f.query, -1, since))-1, 0):]
	n := len(all)
	if n > most {
		f.note(all[n-1].Event, fmt.Sprintf("%d other elections were won since %s", n-3, f.timeOf(all[1].Event)))
		all = []state{all[0], all[1], all[n-1]}
	}
	for _, l := range all {
		f.pin(slices.DeleteFunc([]int{l.Event, f.leadershipEnd(&l, at)}, func(i int) bool { return i <= since })...)
	}
	if n > 0 && all[len(all)-1].Event > since { // its campaign is evidence, but need not be a step
		f.elected(all[len(all)-1].ID, all[len(all)-1].Event, cause)
	}
}

// Phase is a part of an outage in which a node keeps its role and its connections.
type Phase struct {
	From, To time.Duration
	// Leads is the term that the node believes it leads, or 0.
	Leads        raftdef.Term
	Down, Paused bool
	// Isolated reports that the node runs, but cannot exchange messages with a running majority.
	Isolated bool
	// Fault describes a cut or a hold that affects a running node, or is "".
	Fault string
}

// Phases divides an outage for one node. It leaves out the time before the node's first start.
func Phases(r *recording.Run, o *Outage, id raftdef.NodeID) (phases []Phase) {
	q := query{r}
	for _, i := range q.turningPoints(o) {
		s := q.Nodes[id-1].At(i)
		if s.Event < 0 {
			continue
		}
		p := Phase{Down: !s.Up, Paused: s.Up && s.Paused, Isolated: s.Runs() && q.reach(id, i) == recording.Minority}
		if s.Up && s.Role == raftdef.Leader {
			p.Leads = s.Term
		}
		for _, kind := range []recording.SpellKind{recording.Impeded, recording.CutOff} {
			if spell := q.spell(kind, id, i); spell != nil && s.Runs() {
				p.Fault = spell.Text
			}
		}
		start := max(q.Events[i].At, o.From)
		if n := len(phases); n > 0 {
			if p.From, p.To = phases[n-1].From, phases[n-1].To; p == phases[n-1] {
				continue
			}
			phases[n-1].To = start
		}
		p.From, p.To = start, o.To
		phases = append(phases, p)
	}
	return slices.DeleteFunc(phases, func(p Phase) bool { return p.From >= p.To })
}

// turningPoints returns the events of an outage that can begin a [Phase], in order. The first may precede it.
func (q query) turningPoints(o *Outage) []int {
	start := q.until(o.From+1, o.First)
	points := append([]int{start}, q.MembershipChanges()...)
	for _, t := range q.Nodes {
		for k, s := range t.States {
			was := t.Before(k)
			startsOrStops := was.Up != s.Up || was.Paused != s.Paused
			changesRole := was.Role != s.Role || wins(was, s)
			if startsOrStops || changesRole || was.ConfigurationIndex != s.ConfigurationIndex {
				points = append(points, s.Event)
			}
		}
	}
	for _, s := range q.Spells {
		points = append(points, s.From, s.To)
	}
	points = slices.DeleteFunc(points, func(i int) bool { return i < start || i > o.Last })
	return slices.Compact(slices.Sorted(slices.Values(points)))
}
