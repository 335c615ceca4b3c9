package shrink

import (
	"slices"
	"time"

	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// bind replaces selectors with the nodes that the run has chosen, and conditions with the times at which they were met.
// Entries that did not start are removed. If that loses the failure, it binds the entries one by one.
func (s *shrinker) bind() {
	w := s.watch()
	all := s.changed()
	all.Timeline = nil
	replacements := make([]*script.Entry, len(s.now.Scenario.Timeline))
	for _, st := range w.started {
		if e, ok := bound(s.now.Scenario, &s.now.Scenario.Timeline[st.Entry], &st); ok {
			all.Timeline = append(all.Timeline, e)
			replacements[st.Entry] = &e
		}
	}
	sortTimeline(all.Timeline)
	kept := s.try(all)
	if !kept {
		s.replaceEach(replacements)
	}
}

// replaceEach tries to replace single entries of the timeline, the last first. It skips those whose replacement is nil.
func (s *shrinker) replaceEach(replacements []*script.Entry) {
	// A candidate is sorted, which moves its entries, so the indexes refer to this copy.
	entries := slices.Clone(s.now.Scenario.Timeline)
	for i, e := range slices.Backward(replacements) {
		if e == nil {
			continue
		}
		c := s.changed()
		c.Timeline = slices.Clone(entries)
		c.Timeline[i] = *e
		sortTimeline(c.Timeline)
		kept := s.try(c)
		if kept {
			entries[i] = *e
		}
	}
}

// dropAwaits removes the awaits that only pass time. Binding often fails for a long timeline, because it shifts some
// event, and succeeds once the other faults are gone. An await that the failure needs then gets a time of its own.
func (s *shrinker) dropAwaits() {
	for _, bind := range []func(){s.bind, s.bindAwaits} {
		if s.spent() || !slices.ContainsFunc(s.now.Scenario.Timeline, isAwait) {
			return
		}
		before := s.better
		bind()
		if s.better > before {
			s.dropEntries()
		}
	}
}

// bindAwaits detaches each await from the one that it follows.
func (s *shrinker) bindAwaits() {
	entries := s.now.Scenario.Timeline
	if !slices.ContainsFunc(entries, isChainedAwait) {
		return
	}
	replacements := make([]*script.Entry, len(entries))
	for _, c := range s.watch().completions {
		for i, e := range entries {
			a, _ := e.Action.(script.Await)
			if a.Name != c.Name || !isChainedAwait(e) || len(c.Nodes) == 0 {
				continue
			}
			if a.Nodes.Kind != script.SelAll {
				a.Nodes = nodes(c.Nodes)
			}
			e.Action = a
			e.Trigger = script.Trigger{Kind: script.At, From: c.Began}
			if a.Event != "" { // or else it would see the event that has started it
				e.Trigger.From += time.Nanosecond
			}
			replacements[i] = &e
		}
	}
	s.replaceEach(replacements)
}

func isAwait(e script.Entry) bool {
	_, is := e.Action.(script.Await)
	return is
}

func isChainedAwait(e script.Entry) bool { return isAwait(e) && e.Trigger.After != "" }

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
		end := st.At + length // a nanosecond more could reach into the window of an expectation
		if st.After != "" {
			b.Trigger.From = min(st.At+aimTolerance, sc.Duration)
			end = b.Trigger.From + length
		}
		end = min(end, sc.Duration)
		if length > 0 && end > b.Trigger.From {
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
func sortTimeline(entries []script.Entry) { slices.SortStableFunc(entries, script.CompareEntries) }
