package where

import (
	"slices"

	"raftsim/internal/linux/source"
	"raftsim/raft/raftdef"
)

// A node may act on a field that it assigned long before, in a step that no message points to, such as a timer. This
// file records such lines throughout the run, with their call stacks. Any other line loses its trap at its first hit.

const (
	// watchedSteps is the number of a node's latest steps that the history covers.
	watchedSteps = 2000
	// maxRare bounds the hits of a site that assigns none of the usual variables of Raft.
	maxRare = 64
	// maxPerEvent bounds the hits of any site in one event.
	maxPerEvent = 16
)

// watchedSite holds the reasons to record a site at a node.
type watchedSite struct {
	syntax
	// always is set if the site is recorded however often it runs.
	always bool
	// hits counts all hits, and inEvent those in the event of the latest.
	hits, inEvent int
	lastEvent     uint64
}

func (s *watchedSite) watched() bool { return s.always || len(s.stored) > 0 && s.hits <= maxRare }

// record is an execution of a watched site.
type record struct {
	hit
	*watchedSite
}

// nodeHistory holds the records of one node, in order.
type nodeHistory struct {
	records []record
	sites   map[*source.Table][]*watchedSite
	// incomplete lists the fields of which some assignments were not recorded.
	incomplete []string
}

// history is the [collector] of assignments, sends and, if locks is set, operations on mutexes.
type history struct {
	finder *source.Finder
	locks  bool
	// operands is as in [inquiry].
	operands []string
	nodes    map[raftdef.NodeID]*nodeHistory
	// ran holds the lines that have run at any of those nodes.
	ran map[source.Line]bool
}

// watch returns the history of the nodes of some steps, and its windows.
func (s *steps) watch(focus []*step, finder *source.Finder) (*history, []*window) {
	h := &history{finder: finder, nodes: map[raftdef.NodeID]*nodeHistory{}, ran: map[source.Line]bool{}}
	var windows []*window
	for _, one := range focus {
		if h.nodes[one.node] != nil {
			continue
		}
		h.nodes[one.node] = &nodeHistory{sites: map[*source.Table][]*watchedSite{}}
		span := &step{kind: kind{activity: watching}, node: one.node, last: s.end()}
		earlier := slices.DeleteFunc(slices.Clone(s.all), func(o *step) bool {
			return o.node != one.node || o.first > one.first || s.onset != nil && s.Events[o.first].ID > s.onset.Event
		})
		if len(earlier) > watchedSteps {
			span.first = earlier[len(earlier)-watchedSteps].first
		}
		if !s.stalled {
			span.last = slices.MaxFunc(focus, func(a, b *step) int { return a.last - b.last }).last
		}
		windows = append(windows, s.windowOf(span))
	}
	return h, windows
}

func (*history) mayWant(*source.Table, int) bool { return true }

func (*history) finished(uint64) bool { return false }

func (h *history) wants(n *nodeTrace, table *source.Table, site int) bool {
	sites := h.nodes[n.id].sites[table]
	return site >= len(sites) || sites[site] == nil || sites[site].watched()
}

func (h *history) collect(n *nodeTrace, at *hit) bool {
	node := h.nodes[n.id]
	s := h.siteOf(node, at)
	if !s.watched() || !slices.ContainsFunc(n.open, func(w *window) bool { return w.activity == watching }) {
		return false
	}
	if s.lastEvent != at.event {
		s.lastEvent, s.inEvent = at.event, 0
	}
	s.hits++
	s.inEvent++
	node.records = append(node.records, record{at.withStack(), s})
	switch {
	case !s.watched():
		node.incomplete = append(node.incomplete, s.stored...)
	case s.inEvent >= maxPerEvent:
		n.rearm = true
	default:
		return true
	}
	return false
}

// siteOf reads the line of a site when it first runs.
func (h *history) siteOf(node *nodeHistory, at *hit) *watchedSite {
	sites := node.sites[at.table]
	if at.site >= len(sites) { // the table of a Python process grows
		sites = append(sites, make([]*watchedSite, len(at.table.Sites)-len(sites))...)
		node.sites[at.table] = sites
	}
	if sites[at.site] == nil {
		line := at.table.LineOf(at.site)
		s := &watchedSite{syntax: readAt(h.finder.Find(at.table, line.File), line.Number)}
		s.always = slices.ContainsFunc(s.stored, isVariable) || s.sends() || s.applies || s.answers() ||
			h.locks && s.mutex.field != "" ||
			slices.ContainsFunc(s.stored, func(field string) bool { return slices.Contains(h.operands, field) })
		sites[at.site], h.ran[line] = s, true
	}
	return sites[at.site]
}

// assigns reports whether a node has assigned a field with one of a variable's usual names.
func (h *history) assigns(node raftdef.NodeID, v variable) bool {
	return slices.ContainsFunc(h.nodes[node].records, func(r record) bool { return slices.ContainsFunc(r.stored, v.has) })
}

// latest returns the last records up to an event that satisfy a condition, the last one first. Records with equal lines
// count once, unless the line is in a setter and their callers differ.
func (h *history) latest(node raftdef.NodeID, until uint64, count int, wanted func(*record) bool) (found []record) {
	seen := map[[2]source.Line]bool{}
	for _, r := range slices.Backward(h.nodes[node].records) {
		if len(found) == count {
			break
		}
		if r.event > until || !wanted(&r) {
			continue
		}
		line := r.line(h.finder)
		key := [2]source.Line{line.position()}
		if line.caller != nil && line.inSetter() {
			key[1] = line.caller.position()
		}
		if !seen[key] {
			seen[key], found = true, append(found, r)
		}
	}
	return found
}
