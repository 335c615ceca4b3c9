package check

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// Groups checks Raft groups of which nothing is known in advance: each has a [Checker] from its first message on, and
// its voters and the start of its log follow from the messages. A message costs the same at any number of groups.
type Groups struct {
	config Config
	byName map[string]*group
	// all is in the order of appearance.
	all             []*group
	membersChanging bool
}

type group struct {
	*Checker
	name     string
	preVotes bool
	// led is set by a leader's first message, and grown if no node had asked for votes before that.
	led, grown bool
	// unconfirmed lists the nodes that have replied to a leader without being known as voters.
	unconfirmed []raftdef.NodeID
	replicas    map[raftdef.NodeID]uint64
}

// NewGroups returns a checker for any number of groups. It ignores c.Voters, and reports each violation with its group.
func NewGroups(c Config) *Groups { return &Groups{config: c, byName: map[string]*group{}} }

func (gs *Groups) group(name string) *group {
	if g := gs.byName[name]; g != nil {
		return g
	}
	dialect := *gs.config.Dialect
	dialect.Bootstrap = 0
	report := func(k *failure.Kind, f failure.Fields, nodes ...raftdef.NodeID) {
		f.RaftGroup = name
		gs.config.Report(k, f, nodes...)
	}
	g := &group{
		Checker:  New(Config{Dialect: &dialect, FaultyDisks: gs.config.FaultyDisks, Report: report}),
		name:     name,
		replicas: map[raftdef.NodeID]uint64{},
	}
	if gs.membersChanging {
		g.MembersChanging()
	}
	gs.byName[name], gs.all = g, append(gs.all, g)
	return g
}

// Group is what the messages have shown of a group.
type Group struct {
	Name string
	// Voters is sorted, and must not be modified.
	Voters   []raftdef.NodeID
	PreVotes bool
	// MembersVary means that there may be other voters, so that the rules about majorities are not tested.
	MembersVary bool
}

// List returns the groups in the order of their appearance.
func (gs *Groups) List() (list []Group) {
	for _, g := range gs.all {
		// A configuration may have been overwritten, so it only confirms the nodes that are asked for votes.
		seen := g.members.seen
		confirmed := len(seen) > 1 && !g.members.hidden && slices.Equal(seen[len(seen)-1].Voters, seen[0].Voters)
		list = append(list, Group{g.name, seen[0].Voters, g.preVotes, g.membersVary() && !confirmed})
	}
	return list
}

// Checker returns the checker of a group.
func (gs *Groups) Checker(name string) *Checker { return gs.group(name).Checker }

// DiskFailed is the function of that name for every group. A later group may refuse entries at any node.
func (gs *Groups) DiskFailed(id raftdef.NodeID) {
	gs.config.FaultyDisks = true
	for _, g := range gs.all {
		DiskFailed(g.Checker, id)
	}
}

// Sent is [Checker.Sent] for the message's group.
func (gs *Groups) Sent(event uint64, m *wire.Message) {
	g := gs.group(m.Group)
	g.preVotes = g.preVotes || m.Kind == wire.PreVote
	g.noteReplica(m)
	g.noteStart(m)
	g.noteVoters(m)
	g.Dialect.Joins = gs.config.Dialect.Joins || g.grown || len(g.unconfirmed) > 0
	g.Sent(event, m)
}

// noteReplica releases a node from its earlier guarantees if it has left the group and joined it as a new member.
func (g *group) noteReplica(m *wire.Message) {
	if old := g.replicas[m.From]; old != m.Replica {
		g.replicas[m.From] = m.Replica
		if old != 0 {
			g.Erased(m.From)
		}
	}
}

// noteStart finds the entries that precede the group's first leader, such as those that a split leaves.
func (g *group) noteStart(m *wire.Message) {
	switch d := g.Dialect; {
	case g.led:
	case m.Kind == wire.Vote || m.Kind == wire.PreVote:
		d.Bootstrap = max(d.Bootstrap, m.Index)
	case m.Kind.FromLeader():
		g.led, g.grown = true, len(g.members.seen[0].Voters) == 0
		if g.grown {
			d.Bootstrap = max(m.Index, m.Commit)
		}
	}
}

// noteVoters takes the nodes that ask or are asked for a vote as the voters. There may be more, but a majority of all
// voters is also a majority of these, unless it includes another node. Such a node may be a voter or a learner, so
// quorums are not checked until it is asked for a vote.
func (g *group) noteVoters(m *wire.Message) {
	voters := &g.members.seen[0].Voters
	switch {
	case m.Kind == wire.Vote || m.Kind == wire.PreVote:
		for _, id := range [2]raftdef.NodeID{m.From, m.To} {
			if i, known := slices.BinarySearch(*voters, id); !known {
				*voters = slices.Insert(slices.Clone(*voters), i, id) // a report may hold the old list
				g.unconfirmed = slices.DeleteFunc(g.unconfirmed, func(other raftdef.NodeID) bool { return other == id })
			}
		}
	case !slices.Contains(*voters, m.From) && !slices.Contains(g.unconfirmed, m.From):
		g.unconfirmed = append(g.unconfirmed, m.From)
	}
}

// Delivered is [Checker.Delivered] for the message's group.
func (gs *Groups) Delivered(event uint64, m *wire.Message) { gs.group(m.Group).Delivered(event, m) }

// Restarted is [Checker.Restarted] for all groups.
func (gs *Groups) Restarted(event uint64, id raftdef.NodeID) {
	for _, g := range gs.all {
		g.Restarted(event, id)
	}
}

// Erased is [Checker.Erased] for all groups.
func (gs *Groups) Erased(id raftdef.NodeID) {
	for _, g := range gs.all {
		g.Erased(id)
	}
}

// MembersChanging is [Checker.MembersChanging] for all groups, including later ones.
func (gs *Groups) MembersChanging() {
	gs.membersChanging = true
	for _, g := range gs.all {
		g.MembersChanging()
	}
}

// WithoutQuorums returns the number of groups in which [Checker.QuorumsChecked] is false.
func (gs *Groups) WithoutQuorums() (count int) {
	for _, g := range gs.all {
		if !g.QuorumsChecked() {
			count++
		}
	}
	return count
}
