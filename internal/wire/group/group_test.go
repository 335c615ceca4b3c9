package group

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// raftRun describes one leader's election and heartbeats.
type raftRun struct {
	field        string
	port         uint16
	leader       raftdef.NodeID
	term, commit int64
	// writes makes each round add an entry, deaf makes the leader ignore other leaders, and portPerNode adds each
	// listener's ID to the port.
	writes, deaf, portPerNode bool
}

// census interleaves the runs on three nodes.
func census(runs ...raftRun) *Census {
	var c Census
	for round := range int64(10) {
		for _, r := range runs {
			for peer := raftdef.NodeID(1); peer <= 3; peer++ {
				request := wire.Message{Kind: wire.Append, From: r.leader, To: peer, Term: r.term, Group: r.field}
				request.Commit = r.commit
				if round == 0 {
					request.Kind = wire.Vote
				} else if r.writes {
					request.Index, request.Entries = round, make([]wire.Entry, 1)
				}
				reply := wire.Message{Kind: request.Kind + 1, From: peer, To: r.leader, Term: r.term, Group: r.field, OK: true}
				for _, other := range runs {
					reply.OK = reply.OK && !(other.deaf && other.leader == peer)
				}
				port := r.port
				if r.portPerNode {
					port += uint16(peer)
				}
				if peer != r.leader {
					c.Add(&request, peer, port, round)
					c.Add(&reply, peer, port, round)
				}
			}
		}
	}
	return &c
}

func TestPlan(t *testing.T) {
	for name, test := range map[string]struct {
		runs []raftRun
		want Plan
		err  string
	}{
		"one group":          {runs: []raftRun{{leader: 1, term: 1}}},
		"a port per node":    {runs: []raftRun{{leader: 1, term: 1, portPerNode: true}}},
		"a bug in elections": {runs: []raftRun{{leader: 1, term: 1, deaf: true}, {leader: 2, term: 1}}},
		"the writes decide": {
			runs: []raftRun{{field: "a", leader: 1, term: 1}, {field: "b", leader: 2, term: 1, writes: true}},
			want: Plan{Primary: "b", Others: []string{"a"}},
		},
		"ports": {
			runs: []raftRun{{port: 10, leader: 1, term: 1}, {port: 9, leader: 1, term: 1}},
			want: Plan{ByPort: true, Fixed: true, Primary: "9", Others: []string{"10"}},
		},
		"the field names the sender": {
			runs: []raftRun{{field: "a", leader: 1, term: 1}, {field: "b", leader: 2, term: 2, deaf: true}},
			want: Plan{IgnoreField: true},
		},
		"two leaders": {
			runs: []raftRun{{leader: 1, term: 1}, {leader: 2, term: 1}}, err: "n1 leads term 1 while n2 leads term 1",
		},
		"one leader in two terms": {
			runs: []raftRun{{leader: 1, term: 1}, {leader: 1, term: 2}}, err: "n1 leads term 1 while n1 leads term 2",
		},
		"one leader with two logs": {
			runs: []raftRun{{leader: 1, term: 1, commit: 1}, {leader: 1, term: 1, commit: 5}}, err: "elected twice",
		},
	} {
		t.Run(name, func(t *testing.T) {
			plan, err := census(test.runs...).Plan()
			if test.err != "" {
				require.ErrorIs(t, err, ErrInseparable)
				require.ErrorContains(t, err, test.err)
				return
			}
			require.NoError(t, err)
			if !plan.Several() {
				plan.Others = nil
			}
			require.Equal(t, test.want, plan)
		})
	}
}

func TestRouter(t *testing.T) {
	primaries := func(p Plan, names ...string) (found []string) {
		r := Router{Plan: p}
		for _, name := range names {
			m := wire.Message{Group: name}
			if err := r.Route(0, &m); err != nil {
				found = append(found, "error")
			} else if !m.Secondary {
				found = append(found, name)
			}
		}
		return found
	}
	require.Equal(t, []string{"", "7", "7", "error"}, primaries(Plan{}, "", "7", "8", "7", ""))
	require.Equal(t, []string{"2"}, primaries(Plan{Primary: "2", Others: []string{"1"}}, "1", "3", "2"))
	random := Plan{Primary: "S-R3F-aaaa", Others: []string{"metadata-group"}}
	require.Equal(t, []string{"S-R3F-bbbb"}, primaries(random, "metadata-group", "S-R3F-bbbb", "S-R3F-cccc"))
}

func TestReelectionInALargeClusterIsOneGroup(t *testing.T) {
	var c Census
	for term := int64(1); term <= 2; term++ {
		for peer := raftdef.NodeID(2); peer <= 7; peer++ {
			c.Add(&wire.Message{Kind: wire.Vote, From: 1, To: peer, Term: term}, peer, 1, 0)
			c.Add(&wire.Message{Kind: wire.AppendReply, From: peer, To: 1, Term: term, OK: true}, peer, 1, 0)
		}
	}
	_, err := c.Plan()
	require.NoError(t, err)
}
