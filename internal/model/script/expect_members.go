package script

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/raft/raftdef"
)

func (r *reader) members(f fields, p pair) (Want, bool) {
	by, valid := r.by(f)
	voters, ok := r.nodeList(p.value)
	return Members{By: by, Nodes: voters}, ok && valid
}

func (r *reader) learners(f fields, p pair) (Want, bool) {
	by, valid := r.by(f)
	if p.value.kind == list && len(p.value.items) == 0 || p.value.text == "none" {
		return Members{By: by}, valid
	}
	learners, ok := r.nodeList(p.value)
	return Members{By: by, Learners: learners}, ok && valid
}

// nodeList reads the name of a node or a list of names, and returns them sorted.
func (r *reader) nodeList(n *node) ([]raftdef.NodeID, bool) {
	items, ok := []*node{n}, true
	if n.kind != scalar {
		items, ok = r.list(n, "nodes")
	}
	var ids []raftdef.NodeID
	for _, item := range items {
		id, known := r.namedNode(item, "a node like n1")
		switch {
		case !known:
			ok = false
		case slices.Contains(ids, id):
			r.on(item, "%v is named twice", id)
			ok = false
		default:
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids, ok
}

// expectedNodes reads a selector of named nodes and of some other kinds. It returns nil after an error.
func (r *reader) expectedNodes(n *node, others ...SelectorKind) *Selector {
	s, ok := r.selector(n)
	r.checkAwaitUses()
	if !ok {
		return nil
	}
	for _, part := range Parts(s) {
		if part.Kind != SelNode && part.Kind != SelAwaited && !slices.Contains(others, part.Kind) {
			r.on(n, "%v names no particular node; choose one with an await in the timeline, and write node(NAME)", part)
			return nil
		}
	}
	return &s
}

// namedOn reads an `on` whose nodes do not change with their roles. It returns nil for all nodes.
func (r *reader) namedOn(f fields) (*Selector, bool) {
	n := f.get("on")
	if n == nil || n.text == "all" {
		return nil, true
	}
	on := r.expectedNodes(n)
	return on, on != nil
}

// mergeMembers combines `members` and `learners` for the same moment, because `members` alone expects no learners.
// A node in both lists is a learner.
func (r *reader) mergeMembers() {
	type moment struct {
		by             Deadline
		subject, await string
	}
	var merged []Expectation
	first, hasLearners := map[moment]int{}, map[moment]bool{}
	for _, e := range r.to.Expect {
		m, ok := Unwrap(e.Want).(Members)
		if !ok {
			merged = append(merged, e)
			continue
		}
		after, _ := e.Want.(After)
		at := moment{m.By, e.Subject, after.Await}
		if len(m.Nodes) == 0 && hasLearners[at] {
			r.at(e.Position, "the learners at this time are already expected; write one list")
			continue
		}
		hasLearners[at] = hasLearners[at] || len(m.Nodes) == 0
		i, found := first[at]
		if !found {
			first[at], merged = len(merged), append(merged, e)
			continue
		}
		other := Unwrap(merged[i].Want).(Members)
		if len(m.Nodes) > 0 && len(other.Nodes) > 0 {
			merged = append(merged, e)
			continue
		}
		m.Nodes, m.Learners = append(m.Nodes, other.Nodes...), append(m.Learners, other.Learners...)
		m.Nodes = slices.DeleteFunc(m.Nodes, func(id raftdef.NodeID) bool { return slices.Contains(m.Learners, id) })
		if len(m.Nodes) == 0 {
			r.at(e.Position, "every member is a learner; add the voters to members")
		}
		merged[i].Want = Rewrap(e.Want, m)
	}
	r.to.Expect = merged
}

// String returns the expected membership in scenario syntax, without its deadline.
func (m Members) String() string { return "{" + join(m.keys()) + "}" }

func (m Members) keys() []string {
	format := func(ids []raftdef.NodeID) string { return strings.ReplaceAll(fmt.Sprint(ids), " ", ", ") }
	var keys []string
	if len(m.Nodes) > 0 {
		keys = append(keys, "members: "+format(m.Nodes))
	}
	if len(m.Learners) > 0 || len(m.Nodes) == 0 {
		keys = append(keys, "learners: "+format(m.Learners))
	}
	return keys
}
