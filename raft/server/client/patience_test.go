package client

import (
	"context"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"raftsim/raft/raftpb"
)

// slowStream answers other requests once a second, with each of its statuses in turn.
type slowStream struct {
	grpc.BidiStreamingClient[raftpb.Requests, raftpb.Responses]
	statuses []raftpb.Status
	end      chan struct{}
}

func (s *slowStream) Recv() (*raftpb.Responses, error) {
	if len(s.statuses) == 0 {
		<-s.end
		return nil, io.EOF
	}
	time.Sleep(time.Second)
	r := &raftpb.Response{Status: s.statuses[0]}
	s.statuses = s.statuses[1:]
	return &raftpb.Responses{Responses: []*raftpb.Response{r}}, nil
}

func (*slowStream) Trailer() metadata.MD { return nil }

func TestPatienceLastsWhileANodeCompletesRequests(t *testing.T) {
	const ok, busy, notLeader = raftpb.Status_STATUS_OK, raftpb.Status_STATUS_BUSY, raftpb.Status_STATUS_NOT_LEADER
	for node, c := range map[string]struct {
		others []raftpb.Status
		want   time.Duration
	}{
		"dead":        {nil, patience},
		"partitioned": {[]raftpb.Status{notLeader, busy, notLeader}, patience},
		"busy":        {[]raftpb.Status{ok, ok, ok, ok, ok}, 5*time.Second + patience},
	} {
		t.Run(node, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := &link{cancel: func() {}, waiting: map[name]chan answer{}, ended: make(chan struct{})}
				stream := &slowStream{statuses: c.others, end: make(chan struct{})}
				go l.receive(stream)
				start := time.Now()
				_, err := l.do(t.Context(), &raftpb.Request{Session: 1, Seq: 1}, make(chan answer, 1))
				require.ErrorIs(t, err, context.DeadlineExceeded)
				require.Equal(t, c.want, time.Since(start))
				close(stream.end)
				<-l.ended
			})
		})
	}
}

func TestUnknownOutcomeNamesTheNodeAndItsError(t *testing.T) {
	ctx, cancel := context.WithCancel(soon(t))
	node := &script{answer: func(n int, _ *raftpb.Request) *raftpb.Response {
		if n == 2 {
			cancel()
			return nil
		}
		return &raftpb.Response{Status: raftpb.Status_STATUS_UNKNOWN, Node: 2, Error: "forwarding failed"}
	}}
	err := session(t, play(t, node)).Put(ctx, "key", "value")
	require.ErrorContains(t, err, "node n2 reported an unknown outcome: forwarding failed")
}
