package main

import (
	"context"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"

	"raftsim/raft"
	"raftsim/raft/raftpb"
	"raftsim/raft/server"
	"raftsim/raft/server/client"
)

func transferCommand(s streams) *cobra.Command {
	var f clientFlags
	cmd := &cobra.Command{
		Use:   "transfer [NODE]",
		Short: "Transfer leadership to another node",
		Long: `Transfer leadership to another node and wait until it is the leader. The default target is the
voter with the most complete log.`,
		Example: "  raftd transfer n2",
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 1 {
				return usagef("%s takes one node, got %d", cmd.CommandPath(), len(args))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			to := raft.None
			if len(args) == 1 {
				var err error
				if to, err = server.ParseID(args[0]); err != nil {
					return usageError{err}
				}
			}
			return f.with(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				var r *raftpb.TransferReply
				transfer := func(ctx context.Context, conn *grpc.ClientConn) (err error) {
					var at peer.Peer
					var trailer metadata.MD
					request := &raftpb.TransferRequest{To: uint64(to)}
					r, err = raftpb.NewAdminClient(conn).Transfer(ctx, request, grpc.Peer(&at), grpc.Trailer(&trailer))
					// Without a target, a repeated call would transfer leadership again. This error is not retried.
					if to == raft.None && at.Addr != nil && !server.NotBegun(err, trailer) {
						return &client.UnknownError{Why: plainError(err, f.timeout)}
					}
					return err
				}
				if err := retry(ctx, c, func() bool { return false }, transfer); err != nil {
					return err
				}
				leader := raft.NodeID(r.Leader)
				if f.json {
					if err := s.printJSON(struct {
						Leader string `json:"leader"`
						Term   uint64 `json:"term"`
					}{leader.String(), r.Term}); err != nil {
						return err
					}
				} else {
					s.printf("%v leads term %d\n", leader, r.Term)
				}
				if to != raft.None && leader != to {
					s.sayf("raftd: a node other than %v won the election\n", to)
					return exit(exitNot)
				}
				return nil
			})
		},
	}
	f.add(cmd, 10*time.Second)
	return settled(s, cmd)
}

func snapshotCommand(s streams) *cobra.Command {
	var f clientFlags
	cmd := &cobra.Command{
		Use:   "snapshot",
		Short: "Take a snapshot on one node",
		Long: `Take a snapshot on the first reachable endpoint and compact its log. Nodes also take snapshots
automatically: see --snapshot-every in raftd serve --help.`,
		Example: "  raftd snapshot --endpoints 127.0.0.1:7102",
		Args:    wantArgs(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return f.any(cmd.Context(), func(ctx context.Context, conn *grpc.ClientConn) error {
				r, err := raftpb.NewAdminClient(conn).Snapshot(ctx, &raftpb.SnapshotRequest{})
				if err != nil {
					return err
				}
				if f.json {
					return s.printJSON(struct {
						Index uint64 `json:"index"`
					}{r.Index})
				}
				s.printf("saved a snapshot at index %d\n", r.Index)
				return nil
			})
		},
	}
	f.add(cmd, 30*time.Second)
	return settled(s, cmd)
}

func healthCommand(s streams) *cobra.Command {
	var f clientFlags
	var ready bool
	cmd := &cobra.Command{
		Use:   "health",
		Short: "Check the health of a node",
		Long: `Check the health of the first reachable endpoint. A node is healthy if it is running and can write
its log, even if it has been removed from the cluster. With --ready, it must also be a member, be
caught up, and know the leader. Use this command as a container health check.

Exit codes: 0 healthy, 3 unhealthy (the reason is printed), 1 no node is reachable.`,
		Example: "  raftd health\n  raftd health --ready --timeout 1s",
		Args:    wantArgs(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return f.any(cmd.Context(), func(ctx context.Context, conn *grpc.ClientConn) error {
				service := ""
				if ready {
					service = server.ReadyService
				}
				r, err := healthpb.NewHealthClient(conn).Check(ctx, &healthpb.HealthCheckRequest{Service: service})
				if err != nil {
					return err
				}
				well, problem := r.Status == healthpb.HealthCheckResponse_SERVING, ""
				if !well {
					problem = problemOf(ctx, conn)
				}
				if f.json {
					if err := s.printJSON(struct {
						Healthy bool   `json:"healthy"`
						Status  string `json:"status"`
						Problem string `json:"problem"`
					}{well, r.Status.String(), problem}); err != nil {
						return err
					}
				} else {
					// Scripts compare these released words.
					s.printf("%s\n", map[bool]string{true: "well", false: "not well"}[well])
					if problem != "" {
						s.sayf("raftd: %s\n", problem)
					}
				}
				if !well {
					return exit(exitNot)
				}
				return nil
			})
		},
	}
	f.add(cmd, 3*time.Second)
	cmd.Flags().BoolVar(&ready, "ready", false,
		"also require that the node is a member, is caught up and knows the leader")
	return settled(s, cmd)
}

// problemOf asks a node what is wrong with it. One that does not say has none.
func problemOf(ctx context.Context, conn *grpc.ClientConn) string {
	r, err := raftpb.NewAdminClient(conn).Status(ctx, &raftpb.StatusRequest{Own: true})
	if err != nil || len(r.Nodes) != 1 || r.Nodes[0].Problem == "" {
		return ""
	}
	return raft.NodeID(r.Nodes[0].Id).String() + ": " + oneLine(r.Nodes[0].Problem)
}
