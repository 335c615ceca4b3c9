package check

import (
	"fmt"
	"runtime"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

const (
	groupPosition = wire.HasTerm | wire.HasIndex | wire.HasLogTerm
	groupAppend   = groupPosition | wire.HasCommit | wire.HasEntries
	groupOutcome  = wire.HasTerm | wire.HasOK
)

// groupTraffic delivers the messages of groups whose logs start with an entry of term 5.
type groupTraffic struct {
	*Groups
	event      uint64
	violations []string
}

func newGroupTraffic() *groupTraffic {
	d := &wire.Dialect{EntryFields: wire.HasTerm}
	d.Fields[wire.Vote], d.Fields[wire.VoteReply] = groupPosition, groupOutcome
	d.Fields[wire.Append], d.Fields[wire.AppendReply] = groupAppend, groupOutcome|wire.HasIndex
	g := &groupTraffic{}
	g.Groups = NewGroups(Config{Dialect: d, Report: func(k *failure.Kind, f failure.Fields, _ ...raftdef.NodeID) {
		g.violations = append(g.violations, f.RaftGroup+": "+k.Code)
	}})
	return g
}

func (g *groupTraffic) send(m wire.Message) {
	g.event++
	g.Sent(g.event, &m)
	g.Delivered(g.event, &m)
}

// elect asks the voters in term 6. The first of them grants its vote.
func (g *groupTraffic) elect(name string, start int64, leader raftdef.NodeID, voters ...raftdef.NodeID) {
	for _, to := range voters {
		g.send(wire.Message{
			Kind: wire.Vote, Group: name, From: leader, To: to, Has: groupPosition, Term: 6, Index: start, LogTerm: 5,
		})
	}
	g.send(wire.Message{
		Kind: wire.VoteReply, Group: name, From: voters[0], To: leader, Has: groupOutcome, Term: 6, OK: true,
	})
}

// replicate commits the entry at prev, and has one follower accept the next.
func (g *groupTraffic) replicate(name string, prev, prevTerm int64, leader, follower raftdef.NodeID) {
	g.send(wire.Message{
		Kind: wire.Append, Group: name, From: leader, To: follower, Has: groupAppend, Term: 6, Index: prev,
		LogTerm: prevTerm, Commit: prev, Entries: []wire.Entry{{Has: wire.HasTerm, Term: 6, Index: prev + 1}},
	})
	g.send(wire.Message{
		Kind: wire.AppendReply, Group: name, From: follower, To: leader, Has: groupOutcome | wire.HasIndex, Term: 6,
		OK: true, Index: prev + 1,
	})
}

func TestGroupsOnSubsetsOfNodes(t *testing.T) {
	g := newGroupTraffic()
	g.elect("a", 5, 1, 2, 3)
	g.elect("b", 900, 5, 2, 4)
	g.replicate("a", 5, 5, 1, 2)
	g.replicate("b", 900, 5, 5, 4)
	g.replicate("a", 6, 6, 1, 2)
	g.replicate("b", 901, 6, 5, 4)
	require.Empty(t, g.violations)
	require.Zero(t, g.WithoutQuorums())

	g.replicate("b", 903, 6, 5, 2)
	require.Contains(t, g.violations, "b: not-acknowledged")
}

func TestGroupWithAnUnconfirmedVoter(t *testing.T) {
	g := newGroupTraffic()
	g.elect("a", 5, 1, 2) // n3 was unreachable
	g.replicate("a", 5, 5, 1, 3)
	g.replicate("a", 6, 6, 1, 3)
	require.Empty(t, g.violations)
	require.Equal(t, 1, g.WithoutQuorums())
}

func TestGroupCountsTheVotersThatAnEntryShows(t *testing.T) {
	reconfigured := func(members *wire.Members) *groupTraffic {
		g := newGroupTraffic()
		g.elect("a", 5, 1, 2, 3)
		g.replicate("a", 5, 5, 1, 2)
		g.send(wire.Message{
			Kind: wire.Append, Group: "a", From: 1, To: 2, Has: groupAppend, Term: 6, Index: 6, LogTerm: 6, Commit: 6,
			Entries: []wire.Entry{{Has: wire.HasTerm, Term: 6, Index: 7, Configuration: true, Members: members}},
		})
		g.replicate("a", 6, 6, 1, 2)
		g.replicate("a", 7, 6, 1, 2) // two nodes were a majority before the change
		return g
	}
	four := []raftdef.NodeID{1, 2, 3, 4}
	g := reconfigured(&wire.Members{Voters: four})
	require.Equal(t, []string{"a: not-acknowledged"}, g.violations)
	require.True(t, g.List()[0].MembersVary, "n4 has not been asked for a vote")
	require.False(t, reconfigured(&wire.Members{Voters: four[:3]}).List()[0].MembersVary)

	g = reconfigured(nil)
	require.Empty(t, g.violations)
	require.Equal(t, 1, g.WithoutQuorums())
	require.True(t, g.List()[0].MembersVary)
}

func TestGroupsForgetOnlyReplacedReplicas(t *testing.T) {
	for replica, want := range [][]string{{"a: term-forgotten"}, nil} {
		g := newGroupTraffic()
		grant := wire.Message{Kind: wire.VoteReply, Group: "a", From: 2, To: 1, Has: groupOutcome, Term: 6, OK: true}
		grant.Replica = 10
		g.send(grant)
		g.Restarted(g.event, 2)
		grant.Term, grant.Replica = 5, 10+uint64(replica)
		g.send(grant)
		require.Equal(t, want, g.violations)
	}
}

func TestGroupsAppearAndVanish(t *testing.T) {
	g := newGroupTraffic()
	g.elect("a", 5, 1, 2, 3)
	g.replicate("a", 5, 5, 1, 2)
	g.Restarted(g.event, 2) // a falls silent, and b splits off on other nodes, with a leader that was never elected
	g.replicate("b", 700, 5, 4, 2)
	g.replicate("b", 701, 6, 4, 2)
	g.elect("c", 40, 2, 4, 5)
	g.replicate("c", 40, 5, 2, 5)
	require.Empty(t, g.violations)
	require.Equal(t, []Group{
		{Name: "a", Voters: []raftdef.NodeID{1, 2, 3}}, {Name: "b", MembersVary: true},
		{Name: "c", Voters: []raftdef.NodeID{2, 4, 5}},
	}, g.List())

	g.replicate("b", 702, 6, 5, 2)
	g.elect("a", 6, 3, 2, 1)
	require.Subset(t, g.violations, []string{"b: two-leaders", "a: two-votes-across-restart"})
}

func liveBytes() float64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return float64(stats.HeapAlloc)
}

// BenchmarkGroups checks one append and its reply per operation. It also reports the memory that stays in use: for each
// group after its election, and in all at the end.
func BenchmarkGroups(b *testing.B) {
	for _, count := range []int{10, 1000} {
		b.Run(fmt.Sprint(count), func(b *testing.B) {
			g, names := newGroupTraffic(), make([]string, count)
			empty := liveBytes()
			for i := range names {
				names[i] = strconv.Itoa(i)
				g.elect(names[i], 5, 1, 2, 3)
				g.replicate(names[i], 5, 5, 1, 2)
			}
			elected := liveBytes()
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				g.replicate(names[i%count], 6+int64(i/count), 6, 1, 2)
			}
			b.ReportMetric((elected-empty)/float64(count), "B/group")
			b.ReportMetric((liveBytes()-empty)/1000, "kB-live")
			require.Empty(b, g.violations)
		})
	}
}
