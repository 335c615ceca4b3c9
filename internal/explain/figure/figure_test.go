package figure

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/internal/util/quorums"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// A figure may use only the fields that its failure's own message has.
func TestTemplatesFitTheirFailures(t *testing.T) {
	templates := map[string]string{}
	for id, p := range pairs {
		templates[id] = fmt.Sprint(p)
	}
	for id, c := range comparisons {
		templates[id] = c.caption
	}
	for id, m := range minorities {
		templates[id] = m.caption + m.title + "{group}{voters}"
	}
	for id, template := range templates {
		check, code, _ := strings.Cut(id, "/")
		kind := failure.Lookup(check, code)
		require.NotNil(t, kind, id)
		for _, field := range regexp.MustCompile(`\{\w+\}`).FindAllString(template, -1) {
			require.Contains(t, strings.ReplaceAll(kind.Detail, ":q}", "}"), field, id)
		}
	}
}

func TestTwoLeadersShowOnlyTheVotesOfTheirTerm(t *testing.T) {
	vote := func(from, to raftdef.NodeID, term raftdef.Term, rpc raftdef.MessageKind) recording.Event {
		return recording.Event{Kind: recording.Vote, RPC: rpc, From: from, Node: to, Term: term}
	}
	r := &recording.Run{Events: []recording.Event{
		vote(3, 1, 2, raftdef.MsgVoteReply), vote(3, 2, 2, raftdef.MsgVoteReply),
		vote(2, 1, 1, raftdef.MsgVoteReply), vote(1, 2, 2, raftdef.MsgPreVoteReply),
	}}
	for id := range raftdef.NodeID(3) {
		state := recording.State{Up: true, Status: raftdef.Status{Role: raftdef.Candidate, Term: 2}}
		r.Nodes = append(r.Nodes, recording.Track{ID: id + 1, States: []recording.State{state}})
	}
	fields := failure.Fields{Node: 1, Peer: 2, Term: 2}
	f := Of(r, &narrative.Violation{Property: "election-safety", Code: "two-leaders", Fields: fields}, "")
	for candidate, q := range f.Quorums {
		for i, seat := range q.Seats {
			require.Equal(t, i == candidate || i == 2, seat.Supports)
			require.Equal(t, i == 2, seat.Twice)
		}
	}
	require.Len(t, f.Quorums, 2)
}

func TestReportedLogBeforeAndAfterATruncation(t *testing.T) {
	state := func(event int, last raftdef.Index) recording.State {
		status := raftdef.Status{Base: 1, LastIndex: last}
		return recording.State{Event: event, Up: true, Shows: subject.ShowsAll, Status: status}
	}
	r := &recording.Run{Events: []recording.Event{{ID: 1}, {ID: 2}}, Nodes: []recording.Track{{
		ID: 1, States: []recording.State{state(0, 4), state(1, 3)},
		Logs: []recording.LogChange{
			{From: 1, Runs: []recording.Terms{{First: 1, Term: 1}, {First: 3, Term: 2}}},
			{Event: 1, From: 3, Runs: []recording.Terms{{First: 3, Term: 3}}},
		},
	}}}
	v := &narrative.Violation{Property: "committed-entries", Code: "dropped", Fields: failure.Fields{Node: 1, Index: 3}}
	rows := Of(r, v, "").Logs.Rows
	require.Equal(t, "[{1 0 compacted false} {2 1 shown false} {3 2 shown false} {4 2 shown false}]",
		fmt.Sprint(rows[0].Cells))
	require.Equal(t, "[{1 0 compacted false} {2 1 shown false} {3 3 shown true} {4 0 absent false}]",
		fmt.Sprint(rows[1].Cells))
}

func TestQuorumsHaveTheDeclaredSizes(t *testing.T) {
	sizes, err := quorums.New(func(voters int) (int, int) { return voters, min(voters, 2) })
	require.NoError(t, err)
	ids := []raftdef.NodeID{1, 2, 3, 4, 5}
	s := scene{Fields: &failure.Fields{Group: ids[:1], Voters: ids}, run: &recording.Run{}}
	recording.SetQuorums(s.run, sizes)
	require.Equal(t, "1 of 5, needs 5", s.minority(tooFewVotes).Quorums[0].Count)
	require.Equal(t, "1 of 5, needs 2", s.minority(tooFewCopies).Quorums[0].Count)
	require.Equal(t, "any 5 elect, any 2 commit", s.change().Quorums[1].Count)
}
