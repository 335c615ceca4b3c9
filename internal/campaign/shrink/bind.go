package shrink

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// bind replaces what a run draws or waits for by what it drew: nodes by name instead of selectors, times instead of
// milestones. Entries that did not start go. Where that cannot be done for all entries at once, it is for those where it can.
func (s *shrinker) bind() {
	w := s.watch()
	all := s.changed()
	all.Timeline = nil
	for _, st := range w.started {
		if e, ok := bound(s.now.Scenario, &s.now.Scenario.Timeline[st.Entry], &st); ok {
			all.Timeline = append(all.Timeline, e)
		}
	}
	sortTimeline(all.Timeline)
	if s.try(all) {
		return
	}
	// One after the other, the last first, so that the places of those before stay.
	for k := len(w.started) - 1; k >= 0; k-- {
		st := &w.started[k]
		c := s.changed()
		if st.Entry >= len(c.Timeline) {
			continue
		}
		if e, ok := bound(c, &c.Timeline[st.Entry], st); ok {
			c.Timeline[st.Entry] = e
			sortTimeline(c.Timeline)
			s.try(c)
		}
	}
}

// aimTolerance delays an entry that followed an event inside a server, when it is given a time. If the failure needs
// the exact moment, the entry thus keeps its await, which says what the moment is.
const aimTolerance = 10 * time.Millisecond

// bound is an entry as it happened. It returns false for one that did nothing.
func bound(sc *script.Scenario, e *script.Entry, st *scenarios.Started) (script.Entry, bool) {
	b, length := *e, e.Trigger.For+st.ExtraFor
	switch t := &b.Trigger; {
	case t.After != "" && slices.ContainsFunc(sc.Expect, isRelative):
		// With a time of its own, the entry could move up to the deadline, which any cluster would then miss.
		t.Delay, t.For, t.DelaySpread, t.ForSpread = t.Delay+st.ExtraDelay, length, 0, 0
	case e.Trigger.Kind == script.When:
		// A milestone starts its entries after the events of its time, an `at` before them.
		b.Trigger = script.Trigger{Kind: script.At, From: st.At + time.Nanosecond}
		if st.After != "" {
			b.Trigger.From = min(st.At+aimTolerance, sc.Duration)
		}
		if end := min(b.Trigger.From+length, sc.Duration); length > 0 && end > b.Trigger.From {
			b.Trigger.Kind, b.Trigger.To = script.During, end
		}
	case e.Trigger.Spread+e.Trigger.ForSpread > 0:
		b.Trigger = script.Trigger{Kind: script.At, From: st.At}
		if end := min(st.At+length, sc.Duration); end > st.At {
			b.Trigger.Kind, b.Trigger.To = script.During, end
		}
	case st.At > e.Trigger.From:
		b.Trigger.From = st.At
	}
	if b.Trigger.After == "" {
		b.Trigger.Until = ""
	}
	if st.Asked != raftdef.None {
		b.OnceAt = new(nodes([]raftdef.NodeID{st.Asked}))
	}
	if st.EndedEarly > 0 && b.Trigger.Kind == script.During {
		b.Trigger.To = min(max(st.EndedEarly+time.Nanosecond, b.Trigger.From+time.Microsecond), b.Trigger.To)
	}
	if script.GoesWithOn(e.Action) {
		if len(st.Nodes) == 0 {
			return b, false
		}
		if b.On = nodes(st.Nodes); len(st.Nodes) == sc.Cluster.Names {
			b.On = script.Selector{Kind: script.SelAll} // it means the clients' links, too
		}
		return b, true
	}
	_, partitions := e.Action.(script.Partition)
	_, _, onLinks := script.EndsOf(e.Action)
	switch a := e.Action; {
	case partitions:
		if len(st.Groups) < 2 {
			return b, false
		}
		groups := make([]script.Selector, len(st.Groups))
		for i, g := range st.Groups {
			groups[i] = nodes(g)
		}
		b.Action = script.Partition{Groups: groups, Clients: st.Clients}
		return b, true
	case onLinks:
		if len(st.Groups) < 2 || len(st.Groups[0]) == 0 || len(st.Groups[1]) == 0 {
			return b, false
		}
		if len(st.Groups[0]) == 1 && slices.Equal(st.Groups[0], st.Groups[1]) {
			return b, false // a node has no link to itself
		}
		b.Action = script.WithEnds(a, nodes(st.Groups[0]), nodes(st.Groups[1]))
		return b, true
	default:
		if len(st.Nodes) > 0 {
			b.Action = script.WithTarget(a, nodes(st.Nodes))
		}
		if j, ok := b.Action.(script.Join); ok && len(st.Groups) > 0 {
			if j.InsteadOf = nil; len(st.Groups[0]) > 0 {
				leave := nodes(st.Groups[0])
				j.InsteadOf = &leave
			}
			b.Action = j
		}
		return b, true
	}
}

func isRelative(e script.Expectation) bool {
	_, relative := e.Want.(script.After)
	return relative
}

// nodes returns a selector for a non-empty list of nodes, in which [raftdef.None] stands for the clients.
func nodes(ids []raftdef.NodeID) script.Selector {
	if slices.Contains(ids, raftdef.None) {
		return script.Selector{Kind: script.SelClients}
	}
	if len(ids) == 1 {
		return script.Selector{Kind: script.SelNode, Node: ids[0]}
	}
	list := script.Selector{Kind: script.SelList}
	for _, id := range ids {
		list.List = append(list.List, script.Selector{Kind: script.SelNode, Node: id})
	}
	return list
}

// named is the inverse of nodes. It returns false for a selector that picks by role or at random.
func named(sel script.Selector) ([]raftdef.NodeID, bool) {
	switch sel.Kind {
	case script.SelClients:
		return []raftdef.NodeID{raftdef.None}, true
	case script.SelNode:
		return []raftdef.NodeID{sel.Node}, true
	case script.SelList:
		var ids []raftdef.NodeID
		for _, one := range sel.List {
			if one.Kind != script.SelNode {
				return nil, false
			}
			ids = append(ids, one.Node)
		}
		return ids, true
	}
	return nil, false
}

// nodesOf returns the named nodes on which an action acts, or nil. An await only observes its nodes.
func nodesOf(a script.Action) (ids []raftdef.NodeID) {
	if _, observes := a.(script.Await); !observes {
		ids, _ = named(script.TargetOf(a))
	}
	return ids
}

// sortTimeline puts entries into the order in which a file is read.
func sortTimeline(entries []script.Entry) {
	slices.SortStableFunc(entries, func(a, b script.Entry) int {
		if aw, bw := a.Trigger.Kind == script.When, b.Trigger.Kind == script.When; aw != bw {
			if aw {
				return 1
			}
			return -1
		}
		return cmp.Compare(a.Trigger.From, b.Trigger.From)
	})
}
