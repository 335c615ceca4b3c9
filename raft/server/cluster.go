package server

import (
	"context"
	"fmt"
	"log/slog"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"raftsim/raft"
	"raftsim/raft/raftpb"
	"raftsim/raft/server/client"
)

// conflictPrefix starts the error that a peer from another cluster receives.
const conflictPrefix = "cluster conflict: "

func (s *Server) conflictWith(h *raftpb.Hello) error {
	return status.Errorf(codes.FailedPrecondition, conflictPrefix+"node %v belongs to cluster %q, but %v belongs to %q; "+
		"after raftd recover, stop and wipe the old cluster's nodes, because writes to them are lost; "+
		"otherwise check --cluster and --peers", raft.NodeID(h.From), h.ClusterName, s.cfg.ID, s.cfg.Cluster)
}

// foreignError is the name of another cluster whose node responded at a member's address.
type foreignError string

func (e foreignError) Error() string { return fmt.Sprintf("it belongs to cluster %q", string(e)) }

// logPeerError logs a line about a failed peer connection. A cluster conflict is logged as an error.
func (s *Server) logPeerError(line string, err error) {
	level := levelInfo
	if strings.HasPrefix(reason(err), conflictPrefix) {
		level = slog.LevelError
	}
	v := s.view.get()
	s.cfg.Log.LogAttrs(context.Background(), level, line, attributes(s.cfg.ID, &v.Status)...)
}

// admitCall rejects a call that is meant for another cluster or that exceeds the connection limit.
func (s *Server) admitCall(ctx context.Context, method string) error {
	for _, want := range metadata.ValueFromIncomingContext(ctx, client.ClusterHeader) {
		if want != s.cfg.Cluster {
			return status.Errorf(codes.Unavailable, "the node belongs to cluster %q, not %q", s.cfg.Cluster, want)
		}
	}
	return s.listener.call(ctx, method)
}

// inCluster returns a context for a call that only a node of this cluster may execute.
func (s *Server) inCluster(ctx context.Context) context.Context {
	return metadata.AppendToOutgoingContext(ctx, client.ClusterHeader, s.cfg.Cluster)
}
