package client

import (
	"context"
	"net"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/connectivity"

	"raftsim/raft/raftpb"
)

func TestClientMovesOnBeforeAHandshakeTimesOut(t *testing.T) {
	for name, call := range map[string]func(context.Context, *Session) error{
		"Put": func(ctx context.Context, s *Session) error { return s.Put(ctx, "key", "value") },
		"Any": func(ctx context.Context, s *Session) error {
			return s.client.Any(ctx, func(context.Context, *grpc.ClientConn) error { return nil })
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			hung, err := net.Listen("tcp", "127.0.0.1:0")
			require.NoError(t, err)
			t.Cleanup(func() { require.NoError(t, hung.Close()) })
			ok := func(int, *raftpb.Request) *raftpb.Response { return said(raftpb.Status_STATUS_OK) }
			live := play(t, &script{answer: ok})
			for range 10 { // a stall of the machine can outlast the handshake
				s := session(t, hung.Addr().String(), live)
				require.NoError(t, call(soon(t), s))
				conn, err := s.client.Conn(hung.Addr().String())
				require.NoError(t, err)
				if conn.GetState() == connectivity.Connecting {
					return
				}
			}
			t.Fatal("the client waited until the handshake timed out")
		})
	}
}
