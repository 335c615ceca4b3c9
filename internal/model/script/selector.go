package script

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/raft/raftdef"
)

// selectorWords are the selectors that are one word.
var selectorWords = []string{
	"leader", "follower", "followers", "candidate", "learner", "learners", "majority", "minority", "rest", "all",
}

var selectorKinds = []SelectorKind{
	SelLeader, SelFollower, SelFollowers, SelCandidate, SelLearner, SelLearners, SelMajority, SelMinority,
	SelRest, SelAll,
}

// groupPattern matches the name of a Raft group in leader(GROUP).
const groupPattern = `[A-Za-z0-9_./-]+`

var groupName = regexp.MustCompile("^" + groupPattern + "$")

// clientsWord stands for all clients, at the end of a cut.
const clientsWord = "clients"

const selectorForms = "leader, follower, followers, candidate, learner, learners, majority, minority, random(2), " +
	"rest, all, region(us), node(winner), a node like n1, or a list of these"

// String returns the selector in scenario syntax.
func (s Selector) String() string {
	switch s.Kind {
	case SelRandom:
		return fmt.Sprintf("random(%d)", s.Count)
	case SelLeader:
		if s.Name != "" {
			return "leader(" + s.Name + ")"
		}
	case SelNode:
		return s.Node.String()
	case SelAwaited:
		return "node(" + s.Name + ")"
	case SelList:
		parts := make([]string, len(s.List))
		for i, one := range s.List {
			parts[i] = one.String()
		}
		return "[" + strings.Join(parts, ", ") + "]"
	}
	if s.Kind == SelClients {
		return clientsWord
	}
	for i, kind := range selectorKinds {
		if kind == s.Kind {
			return selectorWords[i]
		}
	}
	return "nobody"
}

// Shareable reports whether a selector means the same nodes each time that an entry repeats it, so that several groups
// of a partition can share it. A random selector picks other nodes instead.
func (s Selector) Shareable() bool {
	return slices.Contains([]SelectorKind{SelLeader, SelFollowers, SelLearners, SelNode, SelAwaited}, s.Kind)
}

// Parts returns the items of a list, or any other selector alone.
func Parts(s Selector) []Selector {
	if s.Kind == SelList {
		return s.List
	}
	return []Selector{s}
}

// pick is one selector that is no list, with where it stands.
type pick struct {
	Selector
	at *node
}

// selector reads whom an action is for, and checks that it can be.
func (r *reader) selector(n *node) (Selector, bool) {
	s, picks, ok := r.picks(n)
	return s, ok && r.distinct(picks)
}

// picks reads a selector, and the parts it has in the order in which they are bound.
func (r *reader) picks(n *node) (Selector, []pick, bool) {
	if n.kind != list {
		s, ok := r.oneSelector(n)
		return s, s.parts(n), ok
	}
	items, ok := r.list(n, "nodes")
	all := Selector{Kind: SelList}
	var picks []pick
	for _, item := range items {
		if item.kind == list {
			r.on(item, "lists cannot be nested here; write one list of nodes")
			ok = false
			continue
		}
		s, sound := r.oneSelector(item)
		ok = ok && sound
		for _, p := range s.parts(item) {
			all.List = append(all.List, p.Selector)
			picks = append(picks, p)
		}
	}
	return all, picks, ok
}

// parts returns the nodes of a region, and any other selector as it is.
func (s Selector) parts(at *node) []pick {
	if s.Kind != SelList {
		return []pick{{s, at}}
	}
	var picks []pick
	for _, one := range s.List {
		picks = append(picks, pick{one, at})
	}
	return picks
}

func (r *reader) oneSelector(n *node) (Selector, bool) {
	s, ok := r.scalar(n, selectorForms)
	if !ok {
		return Selector{}, false
	}
	for i, w := range selectorWords {
		if w == s {
			return Selector{Kind: selectorKinds[i]}, r.enough(n, selectorKinds[i])
		}
	}
	if k, found := strings.CutPrefix(s, "random("); found && strings.HasSuffix(k, ")") {
		k = strings.TrimSuffix(k, ")")
		count, err := strconv.Atoi(k)
		if !decimal(k) || err != nil || count < 1 || count > r.to.Cluster.Nodes {
			r.on(n, "%s: want random(k) with k from 1 to %d, the cluster size", quote(s), r.to.Cluster.Nodes)
			return Selector{}, false
		}
		return Selector{Kind: SelRandom, Count: count}, true
	}
	if name, found := strings.CutPrefix(s, "leader("); found && strings.HasSuffix(name, ")") {
		name = strings.TrimSuffix(name, ")")
		if !groupName.MatchString(name) {
			r.on(n, "%s: want leader(GROUP), with a name of letters, digits and the characters _ . / -", quote(s))
			return Selector{}, false
		}
		return Selector{Kind: SelLeader, Name: name}, true
	}
	if id, ok, isNode := r.node(n, s); isNode {
		return Selector{Kind: SelNode, Node: id}, ok
	}
	if awaited, ok := r.awaitedSelector(n, s); ok {
		return awaited, true
	}
	if name, isRegion := regionName(s); isRegion {
		return r.regionSelector(n, name)
	}
	if slices.ContainsFunc(r.definedRegions(), func(region Region) bool { return region.Name == s }) {
		r.on(n, "%s is a region; write region(%s) to select its nodes", s, s)
		return Selector{}, false
	}
	if s == clientsWord {
		r.on(n, "clients can only be in a partition, or one end of a cut, as in cut: {from: clients, to: leader}")
		return Selector{}, false
	}
	if r.namesClients(s) {
		r.on(n, "only a partition, a region or a limit on requests can name a single client, "+
			"as in partition: [[leader, c1], rest]")
		return Selector{}, false
	}
	r.on(n, "unknown selector %s; %s", quote(s), r.insteadOfSelector(s))
	return Selector{}, false
}

func (r *reader) insteadOfSelector(s string) string {
	if near := Nearest(s, append(r.serviceNames(), selectorWords...)); near != "" {
		return "did you mean " + quote(near) + "?"
	}
	return "want one of " + selectorForms
}

// node reads the name of a node or of its service. isNode is false when s does not look like one.
func (r *reader) node(n *node, s string) (id raftdef.NodeID, ok, isNode bool) {
	digits, named := strings.CutPrefix(s, "n")
	if !named || !decimal(digits) {
		id, ok, isNode = r.service(n, s)
		if !isNode {
			isNode = r.refuseHabit(n, inNode, "the name of a node")
		}
		return id, ok, isNode
	}
	if id, ok = nodeNumber(s); !ok || !r.knows(id) {
		r.on(n, "there is no node %s; the cluster has %s", quote(s), r.size())
		return 0, false, true
	}
	return id, true, true
}

// size says how many nodes there are, for messages.
func (r *reader) size() string {
	if r.to.Cluster.Nodes == 1 {
		return "1 node, n1" + r.joiners()
	}
	return fmt.Sprintf("%d nodes, n1 to n%d%s", r.to.Cluster.Nodes, r.to.Cluster.Nodes, r.joiners())
}

// enough says whether the cluster is large enough for such nodes to be in it.
func (r *reader) enough(n *node, kind SelectorKind) bool {
	nodes := r.to.Cluster.Nodes + len(r.joining)
	switch {
	case (kind == SelFollower || kind == SelFollowers) && nodes < 2:
		r.on(n, "a cluster of 1 node has no followers")
	case kind == SelMinority && nodes < 3:
		r.on(n, "a cluster of %d has no minority", nodes)
	default:
		return true
	}
	return false
}

// distinct checks that nobody is picked twice as far as a file can tell, and that there are
// enough nodes to pick.
func (r *reader) distinct(picks []pick) bool {
	before, sound := len(r.errs)+r.more, true
	nodes, taken := r.to.Cluster.Nodes+len(r.joining), 0
	first := map[string]Position{}
	for i, p := range picks {
		word := p.String()
		switch p.Kind {
		case SelRest:
			switch {
			case len(picks) == 1:
				r.on(p.at, "rest must follow another selector; write all")
			case i < len(picks)-1:
				r.on(p.at, "rest must be the last selector")
			case taken == nodes:
				r.on(p.at, "rest is empty: %s is already selected", r.all())
			}
		case SelAll:
			if len(picks) > 1 {
				r.on(p.at, "all cannot be combined with other selectors; use it alone, or end with rest")
			}
		case SelLeader, SelFollowers, SelLearners, SelNode, SelAwaited:
			if at, twice := first[word]; twice {
				r.on(p.at, "%s is selected twice, first at %d:%d", word, at.Line, at.Column)
			}
		case SelFollower:
			if at, twice := first["followers"]; twice {
				r.on(p.at, "followers at %d:%d already selects every follower", at.Line, at.Column)
			}
		}
		first[word] = p.at.pos
		taken += atLeast(p.Selector, nodes)
		sound = len(r.errs)+r.more == before
		if sound && taken > nodes {
			r.on(p.at, "this selects %d nodes, but the cluster has %d", taken, nodes)
			return false
		}
	}
	return sound
}

func (r *reader) all() string {
	if nodes := r.to.Cluster.Nodes + len(r.joining); nodes > 1 {
		return fmt.Sprintf("each of the %d nodes", nodes)
	}
	return "the only node"
}

// atLeast is how many nodes a selector picks when it matches.
func atLeast(s Selector, nodes int) int {
	switch s.Kind {
	case SelNode, SelLeader, SelFollower, SelCandidate, SelLearner, SelAwaited:
		return 1
	case SelRandom:
		return s.Count
	case SelMajority:
		return nodes/2 + 1
	case SelMinority:
		return (nodes - 1) / 2
	}
	return 0
}
