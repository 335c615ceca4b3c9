package recording

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/internal/explain/words"
	"raftsim/internal/fault"
	"raftsim/raft/raftdef"
)

// This file copies the run's record of faults into the recording, whatever their origin.

// resolveFaults adds the actions that are no timeline entries, and the spells of the faults that no node's state
// shows. It runs once, at the end, when the effects are known.
func (r *Recorder) resolveFaults() {
	if len(r.Events) == 0 {
		return
	}
	for _, f := range r.run.World().Faults().All() {
		if !f.Noteworthy() || f.Origin == fault.Liveness { // the progress check describes its own faults
			continue
		}
		from, to := r.placeOf(f.Start), -1
		if !f.Open() && f.Lasts() {
			to = r.placeOf(f.End)
		}
		r.addSpells(f, from, to)
		if f.Origin == fault.Timeline {
			continue
		}
		if e := &r.Events[from]; f.File != nil || f.Kind == fault.SyncStall && f.Stall == nil {
			e.Text = r.Texts.Phrase(r.Texts.Text(e.Text) + "; " + f.Text)
		} else if f.Origin == fault.Code && e.Kind == Script && !e.effects {
			e.Text, e.effects = r.Texts.Phrase(f.Text), true
		}
		a := Action{Fault: new(*f), From: from, To: to, Text: words.Fault(f), Nodes: f.Nodes, Held: heldBy(f)}
		r.Actions = append(r.Actions, a)
		if r.Events[from].Kind == Script && !f.Steers() {
			r.Spells = append(r.Spells, Spell{Kind: ByScenario, From: from, To: to, Text: a.Text})
		}
	}
	slices.SortStableFunc(r.Actions, func(a, b Action) int { return cmp.Compare(a.From, b.From) })
	slices.SortStableFunc(r.Spells, func(a, b Spell) int { return cmp.Compare(a.From, b.From) })
}

// placeOf returns the index of the record of a moment. For a moment without an event, such as the end of a stall, that
// is the next record, or -1 if the run has ended first.
func (r *Recorder) placeOf(m fault.Moment) int {
	if m.Event == 0 && m.At > 0 {
		return slices.IndexFunc(r.Events, func(e Event) bool { return e.At >= m.At })
	}
	if i := r.interjection(m.Event, m.At); m.Between && i >= 0 {
		return i
	}
	return r.recordOf(m.Event)
}

// addSpells shows a fault in the lanes of the nodes that it affects, unless their states or other spells do.
func (r *Recorder) addSpells(f *fault.Fault, from, to int) {
	add := func(id raftdef.NodeID, text string) {
		r.Spells = append(r.Spells, Spell{Kind: Impeded, Node: id, From: from, To: to, Text: text})
	}
	switch {
	case f.Stall != nil:
		add(f.Nodes[0], "a thread stalls "+f.Stall.String())
	case f.Kind == fault.SyncStall:
		add(f.Nodes[0], "a sync waits")
	case f.Kind == "hold" || f.Selective:
		for i := range r.Nodes {
			if text := r.describeLinks(f, r.Nodes[i].ID); text != "" {
				add(r.Nodes[i].ID, text)
				r.Spells[len(r.Spells)-1].peers = new(PeersOf(f.Links, r.Nodes[i].ID))
			}
		}
	}
}

// PeersOf returns the other ends of a node's links.
func PeersOf(links []fault.Link, id raftdef.NodeID) (peers []raftdef.NodeID) {
	for _, l := range links {
		if l.From == id {
			peers = append(peers, l.To)
		} else if l.To == id {
			peers = append(peers, l.From)
		}
	}
	return peers
}

// describeLinks says what a hold or a selective cut does to a node's messages, or returns "". It leaves out the nodes
// that have never run.
func (r *Recorder) describeLinks(f *fault.Fault, id raftdef.NodeID) string {
	var both, in, out []raftdef.NodeID
	w := r.run.World()
	for i := range r.Nodes {
		peer := r.Nodes[i].ID
		receives := slices.Contains(f.Links, fault.Link{From: peer, To: id})
		sends := slices.Contains(f.Links, fault.Link{From: id, To: peer})
		switch {
		case w.Boots(peer) == 0 || w.Boots(id) == 0:
		case receives && sends:
			both = append(both, peer)
		case receives:
			in = append(in, peer)
		case sends:
			out = append(out, peer)
		}
	}
	var parts []string
	for i, peers := range [][]raftdef.NodeID{both, in, out} {
		if len(peers) > 0 {
			parts = append(parts, []string{"to and from ", "from ", "to "}[i]+words.List(peers))
		}
	}
	if len(parts) == 0 {
		return ""
	}
	text := "messages dropped: "
	if f.Kind == "hold" {
		text = "messages held: "
	}
	if f.Selective {
		text = "some " + text
	}
	return text + strings.Join(parts, ", ")
}
