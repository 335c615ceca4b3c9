// Package crashpoints chooses the power failures that test a node's recovery: one for each distinct state in which a
// power failure can leave its files.
//
// Unsynced changes pile up until a sync ends, and a node's guarantees on the wire only grow. So every state of an
// earlier moment is also possible just before a sync ends or once the node is idle, and is then held to at least the
// same guarantees. Only those moments are offered to an [Explorer].
//
// A site is the place between two file operations, identified by their kinds and the patterns of their paths. States
// are distinct if they differ in their site, in the earlier changes that they lose, in how a write is torn, or in
// whether the node had made a guarantee. States that keep the changes in order also differ by the node's activity.
// ALICE (OSDI 2014) and PACE (OSDI 2016) explore crash states in a similar way.
package crashpoints

import (
	"slices"
	"strings"

	"raftsim/internal/linux/drive"
)

// Moment is the state of a node's drive just before a sync ends, or when the node is idle.
type Moment struct {
	Pending []drive.Change
	// Syncing is the path whose sync is about to end, or "" if the node is idle.
	Syncing string
	// Guaranteed is set if the node has already granted the vote, or acknowledged the write, that it is saving.
	Guaranteed bool
	// POSIX is set if the drive follows the POSIX rules.
	POSIX bool
}

// Explorer remembers the states that have been tried.
type Explorer struct {
	// Activity names what the node is doing, such as voting.
	Activity string

	tried map[identity]bool
	sites map[site]bool
	names patterns
	// seen lists the recent changes of the drive under observation, durable or not, oldest first.
	seen []drive.Change
}

type site struct{ activity, kept, next string }

type identity struct {
	site
	overtaken  string
	tear       drive.Tear
	skips      bool
	overwrites bool
	guaranteed bool
}

// New returns an Explorer that has tried nothing.
func New() *Explorer {
	return &Explorer{tried: map[identity]bool{}, sites: map[site]bool{}, names: patterns{}}
}

// States returns the number of states that have been tried.
func (e *Explorer) States() int { return len(e.tried) }

// Sites returns the number of sites of those states.
func (e *Explorer) Sites() int { return len(e.sites) }

// Begin starts to observe another drive, or another boot.
func (e *Explorer) Begin() { e.seen = nil }

// Next returns a state that is possible at a moment and has not been tried, which counts as tried from then on. draw
// returns a number in [0,n), and picks one of the states that are alike.
func (e *Explorer) Next(m Moment, draw func(n uint64) uint64) (Point, bool) {
	significant := withoutStreams(m)
	e.remember(significant)
	var first identity
	var alike []Point
	for _, state := range states(m, significant) {
		p := e.locate(state, m)
		if id := e.identify(p, m.Guaranteed); !e.tried[id] && (len(alike) == 0 || id == first) {
			first, alike = id, append(alike, p)
		}
	}
	if len(alike) == 0 {
		return Point{}, false
	}
	e.tried[first], e.sites[first.site] = true, true
	return alike[draw(uint64(len(alike)))], true
}

// maxSeen bounds the changes that are remembered, and the cuts that one moment offers.
const maxSeen = 64

func (e *Explorer) remember(pending []drive.Change) {
	for _, c := range pending {
		if len(e.seen) == 0 || c.Serial > e.seen[len(e.seen)-1].Serial {
			e.seen = append(e.seen, c)
		}
	}
	e.seen = e.seen[max(len(e.seen)-maxSeen, 0):]
}

// streamWrites is the number of unsynced writes from which a file counts as a stream, such as a program's own log.
const streamWrites = 8

// withoutStreams returns the pending changes, except the writes to streams. Those would put a site between any two
// other operations. A stream's writes are still kept and lost, but as a whole.
func withoutStreams(m Moment) []drive.Change {
	writes := map[string]int{}
	for _, c := range m.Pending {
		if c.Kind == drive.Write && c.Path != m.Syncing {
			writes[c.Path]++
		}
	}
	return slices.DeleteFunc(slices.Clone(m.Pending), func(c drive.Change) bool {
		return c.Kind == drive.Write && writes[c.Path] >= streamWrites
	})
}

// states lists the states of a moment: the changes survive up to each operation, also with the next write torn, or
// they all survive except for one change, one file's data, or the latest names.
func states(m Moment, significant []drive.Change) (all []drive.State) {
	const everything = ^uint64(0)
	if len(m.Pending) > 0 {
		all = append(all, drive.State{})
	}
	for _, c := range significant[max(len(significant)-maxSeen, 0):] {
		before := drive.State{Names: c.Serial - 1, Data: c.Serial - 1}
		all = append(all, before)
		for _, tear := range c.Tears(m.POSIX) {
			before.Torn, before.Tear = c.Serial, tear
			all = append(all, before)
		}
		if c.Skippable {
			all = append(all, drive.State{Names: everything, Data: everything, Skipped: c.Serial})
		}
	}
	var files []string
	for _, c := range m.Pending {
		switch {
		case c.OnData() && !slices.Contains(files, c.Path):
			files = append(files, c.Path)
			all = append(all, drive.State{Names: everything, Data: everything, Without: c.Path})
		case c.Kind == drive.Rename || c.Kind == drive.Remove:
			all = append(all, drive.State{Names: c.Serial - 1, Data: everything})
		}
	}
	if m.Syncing == "" { // otherwise a later moment has this state too
		all = append(all, drive.State{Names: everything, Data: everything})
	}
	return all
}

// locate places a state among the node's operations.
func (e *Explorer) locate(state drive.State, m Moment) Point {
	p := Point{State: state, syncing: m.Syncing}
	var lost []drive.Change
	for _, c := range m.Pending {
		if !state.Keeps(c) {
			lost = append(lost, c)
		}
	}
	isLost := func(c drive.Change) bool {
		return slices.ContainsFunc(lost, func(other drive.Change) bool { return other.Serial == c.Serial })
	}
	for _, c := range slices.Backward(e.seen) {
		if !isLost(c) {
			p.kept = c
			break
		}
		p.next = c
	}
	for _, c := range lost {
		sameFile := func(other drive.Change) bool { return other.Path == c.Path && other.OnData() == c.OnData() }
		if c.Serial == state.Torn {
			p.torn = c
		}
		if (c.Serial < p.kept.Serial || c.Path == state.Without && c.Path != p.next.Path) &&
			!slices.ContainsFunc(p.overtaken, sameFile) {
			p.overtaken = append(p.overtaken, c)
		}
	}
	return p
}

// identify leaves out what does not concern a state. Otherwise the states of files that are written independently would
// multiply.
func (e *Explorer) identify(p Point, guaranteed bool) identity {
	if p.Torn() { // it tests the file's format; losing the whole write tests the guarantee
		return identity{site: site{next: e.label(p.torn)}, tear: p.State.Tear, overwrites: !p.torn.Grows}
	}
	id := identity{site: site{e.Activity, e.label(p.kept), e.label(p.next)}, guaranteed: guaranteed}
	var labels []string
	for _, c := range p.overtaken {
		labels = append(labels, e.label(c))
		if c.Serial == p.State.Skipped {
			id.skips, id.overwrites = true, !c.Grows
		}
	}
	if len(labels) > 0 {
		id.site = site{kept: e.label(p.kept)}
		id.overtaken = strings.Join(slices.Compact(slices.Sorted(slices.Values(labels))), "\n")
	}
	return id
}

func (e *Explorer) label(c drive.Change) string {
	if c.Serial == 0 {
		return ""
	}
	return string(c.Kind) + " " + e.names.of(c.Path)
}
