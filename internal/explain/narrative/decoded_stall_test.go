package narrative

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/recording"
	"raftsim/raft/raftdef"
)

func TestVoterThatRejectsAndNeverCampaignsIsNamed(t *testing.T) {
	state := func(event int, role raftdef.Role, term raftdef.Term) recording.State {
		return recording.State{Event: event, Up: true, Decoded: true, Status: raftdef.Status{Role: role, Term: term}}
	}
	r := &recording.Run{Events: make([]recording.Event, 1), Nodes: []recording.Track{
		{ID: 1, States: []recording.State{state(1, raftdef.Candidate, 2)}},
		{ID: 2, States: []recording.State{state(0, raftdef.Leader, 1), state(1, raftdef.Follower, 2)}},
	}}
	for range 10 {
		r.Events = append(r.Events, recording.Event{Kind: recording.NoVote, Node: 1, From: 2})
	}
	require.Equal(t, "n2, the former leader of term 1, rejected 10 vote requests but never campaigned",
		passiveRejecters(newFinder(r), []raftdef.NodeID{1, 2}, 0, 10))
}

func TestRareElectionsAreNamed(t *testing.T) {
	r := &recording.Run{Events: []recording.Event{{}, {At: time.Second}, {At: time.Minute}}, Nodes: []recording.Track{
		{ID: 1, States: []recording.State{{Event: 1, Decoded: true, Status: raftdef.Status{Role: raftdef.Candidate, Term: 1}}}},
	}}
	rare := func(timeout time.Duration, at int) string {
		return rareElections(newFinder(r), &Violation{Patience: timeout, at: at}).Text
	}
	require.Contains(t, rare(time.Second, 2), "only 1 election began in 60s")
	require.Empty(t, rare(10*time.Second, 2))

	retry := recording.Event{At: time.Minute, Kind: recording.AskVote, RPC: raftdef.MsgRequestVote, From: 1, Term: 1}
	r.Events = append(r.Events, slices.Repeat([]recording.Event{retry}, 10)...)
	require.Equal(t, "n1 keeps asking for votes in term 1 instead of starting a new term",
		rare(time.Second, 12))
}
