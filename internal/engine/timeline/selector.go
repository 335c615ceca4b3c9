package timeline

import (
	"slices"

	"raftsim/internal/engine/observe"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// eligible says whom an action can be for.
type eligible uint8

const (
	anyNode eligible = iota
	// upNode is for actions that need a running process.
	upNode
	// keptNode is like upNode, but `all` and `rest` include the nodes that are down, which must not return during the
	// fault.
	keptNode
	// downNode is for restart.
	downNode
	// bornNode is one that has booted once: not a joiner to come.
	bornNode
)

// binding picks the nodes of one timeline entry at the moment it starts. Nobody is picked twice.
type binding struct {
	p *Play
	// site names the entry's random draws.
	site   string
	from   eligible
	picked []bool // by NodeID
}

func (p *Play) bind(site string, from eligible) *binding {
	return &binding{p: p, site: site, from: from, picked: make([]bool, len(p.Watch.Nodes())+1)}
}

// group returns the nodes a selector picks, in order. It returns false when a part of it matches nobody. `rest`
// and `all` match whoever there is.
func (b *binding) group(s *script.Selector) ([]raftdef.NodeID, bool) {
	group, ok := b.pick(nil, s)
	slices.Sort(group)
	return group, ok
}

func (b *binding) pick(group []raftdef.NodeID, s *script.Selector) ([]raftdef.NodeID, bool) {
	nodes := len(b.p.Watch.Nodes())
	switch s.Kind {
	case script.SelList:
		for i := range s.List {
			var ok bool
			if group, ok = b.pick(group, &s.List[i]); !ok {
				return group, false
			}
		}
		return group, true
	case script.SelNode:
		// Named nodes are taken as they are: it is the action that finds nothing to do.
		return b.take(group, s.Node), true
	case script.SelAwaited:
		if id, ok := b.p.timeline.awaits.nodes[s.Name]; ok {
			return b.take(group, id), true
		}
		return group, false
	case script.SelLeader:
		if id := b.p.Watch.LeaderOf(s.Name); id != raftdef.None && !b.picked[id] {
			b.p.guessedLeader = b.p.guessedLeader || b.p.Watch.Hidden()
			return b.take(group, id), true
		}
		return group, false
	case script.SelFollower:
		return b.some(group, s, b.role(raftdef.Follower), 1)
	case script.SelCandidate:
		return b.some(group, s, b.role(raftdef.Candidate), 1)
	case script.SelFollowers:
		return b.some(group, s, b.role(raftdef.Follower), nodes)
	case script.SelMajority:
		return b.some(group, s, b.p.Watch.Members.Voters(b.free()), b.p.Watch.Members.Majority())
	case script.SelMinority:
		return b.some(group, s, b.p.Watch.Members.Voters(b.free()), len(b.p.Watch.Members.Configuration.Voters)-b.p.Watch.Members.Majority())
	case script.SelRandom:
		return b.some(group, s, b.born(b.free()), s.Count)
	case script.SelLearner:
		return b.some(group, s, b.learners(), 1)
	case script.SelLearners:
		return b.some(group, s, b.allLearners(), nodes)
	case script.SelRest, script.SelAll:
		all := *b
		if b.from == keptNode {
			all.from = bornNode
		}
		for _, id := range all.free() {
			group = b.take(group, id)
		}
		return group, true
	}
	return group, false
}

func (b *binding) take(group []raftdef.NodeID, id raftdef.NodeID) []raftdef.NodeID {
	if b.picked[id] {
		return group
	}
	b.picked[id] = true
	return append(group, id)
}

// some takes k of the nodes, drawn, or all when there are no more.
func (b *binding) some(group []raftdef.NodeID, s *script.Selector, from []raftdef.NodeID, k int) ([]raftdef.NodeID, bool) {
	k = min(k, len(from))
	if k == 0 {
		return group, false
	}
	for i := range k {
		if rest := len(from) - i; rest > 1 && k < len(from) {
			// The draw 0 takes the first, so that the calm choice is the same everywhere.
			j := i + int(b.p.World.Draw(b.site+", "+s.String(), uint64(rest)))
			from[i], from[j] = from[j], from[i]
		}
		group = b.take(group, from[i])
	}
	return group, true
}

// role returns the nodes that run, are in a role and are not picked yet.
func (b *binding) role(role raftdef.Role) []raftdef.NodeID {
	var ids []raftdef.NodeID
	for _, n := range b.p.Watch.Nodes() {
		if n.Up && b.p.Watch.Role(n) == role && !b.picked[n.ID] && !b.p.World.Paused(n.ID) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// free returns the nodes that the action can be for and that are not picked yet.
func (b *binding) free() []raftdef.NodeID {
	var ids []raftdef.NodeID
	for _, n := range b.p.Watch.Nodes() {
		born := b.p.World.Boots(n.ID) > 0
		needsUp := b.from == upNode || b.from == keptNode
		if b.picked[n.ID] || needsUp && !n.Up || b.from == downNode && (n.Up || !born) || b.from == bornNode && !born {
			continue
		}
		ids = append(ids, n.ID)
	}
	return ids
}

// born drops those that have never booted, who are to join one day.
func (b *binding) born(ids []raftdef.NodeID) []raftdef.NodeID {
	return slices.DeleteFunc(ids, func(id raftdef.NodeID) bool { return int(id) > b.p.Scenario.Cluster.Nodes && b.p.World.Boots(id) == 0 })
}

// allLearners returns the learners that the action can apply to, and that are not picked yet.
func (b *binding) allLearners() []raftdef.NodeID {
	return slices.DeleteFunc(b.free(), func(id raftdef.NodeID) bool {
		return observe.MemberOf(b.p.Watch.Members.Configuration.Learners, id) == nil
	})
}

// learners returns the running learners that are not picked yet, or for a restart those that are down.
func (b *binding) learners() []raftdef.NodeID {
	if b.from == downNode {
		return b.allLearners()
	}
	var ids []raftdef.NodeID
	for _, l := range b.p.Watch.Members.Configuration.Learners {
		if b.p.Watch.Runs(l) && !b.picked[l.ID] {
			ids = append(ids, l.ID)
		}
	}
	return ids
}

// GuessedLeader reports whether a `leader` selector picked the node that last acknowledged a write, for want of roles.
func (p *Play) GuessedLeader() bool { return p.guessedLeader }

// Select returns the nodes that a selector without a random part matches now, in order. complete is false if a part
// matches none.
func Select(p *Play, s script.Selector) (nodes []raftdef.NodeID, complete bool) {
	complete = true
	for _, part := range script.Parts(s) {
		group, ok := p.bind("", anyNode).group(&part)
		nodes, complete = append(nodes, group...), complete && ok
	}
	slices.Sort(nodes)
	return slices.Compact(nodes), complete
}
