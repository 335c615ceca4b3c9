package kv_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

// journal appends each command to its state, and returns the state.
type journal struct{ text string }

func (j *journal) Apply(_ raftdef.Index, command []byte) []byte {
	j.text += string(command)
	return []byte(j.text)
}

func (j *journal) Snapshot() []byte { return []byte(j.text) }

func (j *journal) Restore(snapshot []byte) error {
	if j.text == "broken" {
		return errors.New("broken")
	}
	j.text = string(snapshot)
	return nil
}

func TestApplicationSharesSessionsAndSnapshots(t *testing.T) {
	q := kv.Request{Session: 1, Seq: 1, Op: kv.Execute, Value: "a"}
	require.NoError(t, q.Validate())
	command := kv.Encode(nil, &q, 0)
	decoded, err := kv.Decode(command)
	require.NoError(t, err)
	require.Equal(t, q, decoded.Request)
	_, err = kv.NewStore().Apply(1, command)
	require.ErrorContains(t, err, "none is attached")

	first, second, app := kv.NewStore(), kv.NewStore(), &journal{"broken"}
	first.Attach(new(journal))
	second.Attach(app)
	_, err = first.Apply(1, command)
	require.NoError(t, err)
	snapshot := first.Snapshot()
	require.Error(t, second.Restore(snapshot))
	app.text = ""
	for n := range snapshot {
		require.Error(t, second.Restore(snapshot[:n]))
	}
	require.Zero(t, second.Sessions(), "a failed Restore changes nothing")

	require.NoError(t, second.Restore(snapshot))
	retry, err := second.Apply(2, command)
	require.NoError(t, err)
	require.Equal(t, kv.Effect{Session: 1, Seq: 1, Repeat: true, Result: kv.Result{Value: "a"}}, retry)
	q.Seq, q.Value = 2, "b"
	next, err := second.Apply(3, kv.Encode(nil, &q, 0))
	require.NoError(t, err)
	require.Equal(t, "ab", next.Result.Value)
}
