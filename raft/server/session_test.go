package server

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftpb"
)

// This follows the steps in client.proto with plain gRPC, as a client in another language does.
func TestDocumentedClientOutlivesItsSession(t *testing.T) {
	t.Parallel()
	cfg := config(t.TempDir(), 1, addresses(t, 1))
	cfg.MaxSessions = 1
	n := run(t, cfg)
	leaderOf(t, n)
	service := raftpb.NewKVClient(conn(t, n))
	do := func(q *raftpb.Request) *raftpb.Response {
		r, err := service.Do(within(t), q)
		require.NoError(t, err)
		return r
	}
	open := func() uint64 {
		r := do(&raftpb.Request{Op: raftpb.Op_OP_OPEN, Seq: 1})
		require.Equal(t, raftpb.Status_STATUS_OK, r.Status)
		return r.Opened
	}
	add := func(session uint64, value string) raftpb.Status {
		q := &raftpb.Request{Session: session, Seq: 1, Op: raftpb.Op_OP_APPEND, Key: []byte("k"), Value: []byte(value)}
		return do(q).Status
	}
	first := open()
	require.Equal(t, raftpb.Status_STATUS_OK, add(first, "a"))
	open() // another client
	eventually(t, "the session has expired", func() bool { return add(first, "a") == raftpb.Status_STATUS_EXPIRED })

	require.Equal(t, raftpb.Status_STATUS_EXPIRED, add(7, "x"), "a chosen ID cannot write any more")
	require.Equal(t, raftpb.Status_STATUS_OK, add(open(), "b"))
	read := do(&raftpb.Request{Session: 7, Seq: 1, Op: raftpb.Op_OP_GET, Key: []byte("k")})
	require.Equal(t, "ab", string(read.Value))
}
