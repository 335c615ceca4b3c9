package trial

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/workload"
	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/wire"
	"raftsim/raft/kv"
)

func TestSplitNeedsConnectedRivalsAndNoWinner(t *testing.T) {
	c := consensus{isolated: 3}
	for i, step := range []struct {
		wire.Message
		splits int
	}{
		{wire.Message{Kind: wire.Vote, From: 1, Term: 1}, 0},
		{wire.Message{Kind: wire.Vote, From: 1, Term: 1}, 0},
		{wire.Message{Kind: wire.Vote, From: 3, Term: 1}, 0},
		{wire.Message{Kind: wire.PreVote, From: 2, Term: 1}, 0},
		{wire.Message{Kind: wire.Vote, From: 2, Term: 1}, 1},
		{wire.Message{Kind: wire.Vote, From: 2, Term: 1}, 1},
		{wire.Message{Kind: wire.Vote, From: 2, Term: 2}, 1},
		{wire.Message{Kind: wire.Vote, From: 1, Term: 2}, 2},
		{wire.Message{Kind: wire.Append, From: 1, Term: 2}, 1},
		{wire.Message{Kind: wire.Append, From: 1, Term: 2}, 1},
	} {
		c.sent(&step.Message)
		require.Equal(t, step.splits, c.splits, "step %d", i)
	}
}

func TestWarmupExcludesLeadersThatDoNotLast(t *testing.T) {
	u := &Trial{found: &server.Profile{}, stopwatch: stopwatch{nodes: 2, leader: 1}}
	u.noteInstability(time.Second)
	u.consensus.leaders, u.stopwatch.heard[2] = 9, 2*time.Second // the last node has started late
	u.noteInstability(2 * time.Second)
	u.consensus.leaders += unstableLeaders - 1
	u.noteInstability(5 * time.Second)
	require.Zero(t, u.found.Unstable)
	u.consensus.leaders++
	u.noteInstability(9 * time.Second)
	require.Equal(t, 7*time.Second, u.found.Unstable)
}

func TestRefusalByDeposedLeaderGetsNoAdviceOnTheFile(t *testing.T) {
	file, err := serverfile.Parse("s.yaml", []byte(`{name: a, size: 3, command: [a], client: {line: `+
		`{address: "a:1", ok: OK, write: "SET {key} {value}", read: "GET {key}"}}}`))
	require.NoError(t, err)
	u, response := &Trial{file: file, client: &workload.Trial{}}, &serverclient.Response{Body: []byte("ERR")}
	read := &Exchange{node: 1, Request: kv.Request{Op: kv.Get, Key: missingKey}, Reply: serverclient.Reply{Raw: response}}
	read.Err = &serverclient.ResponseError{}
	u.exchanges = append(u.exchanges, read)
	u.client.Problem = workload.Problem{Step: workload.ReadOfMissingKey, Node: 1, Err: &serverclient.ResponseError{}}
	require.ErrorContains(t, u.trialProblem(nil, nil), `set client: {"line":{"missing":`)
	u.consensus.leaders = unstableLeaders
	require.NotContains(t, u.trialProblem(nil, nil).Error(), "missing\":")

	read.Err, read.Result.Value = nil, "c1-1"
	require.Empty(t, u.missingKeys(read), "the value of another key is a bug")
}
