package server

import (
	"cmp"
	"context"
	"errors"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	grpcpeer "google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"raftsim/raft"
	"raftsim/raft/raftpb"
)

// Transfer implements [raftpb.AdminServer].
func (a adminService) Transfer(ctx context.Context, r *raftpb.TransferRequest) (*raftpb.TransferReply, error) {
	ctx, cancel := context.WithTimeout(ctx, adminPatience)
	defer cancel()
	to := raft.NodeID(r.GetTo())
	if a.s.view.get().Role != raft.Leader {
		conn, err := a.s.leaderConn(ctx, r.GetForwarded())
		if err != nil {
			sayNotBegun(ctx)
			return nil, err
		}
		r.Forwarded = true
		var at grpcpeer.Peer
		var trailer metadata.MD
		admin := raftpb.NewAdminClient(conn)
		reply, err := admin.Transfer(a.s.inCluster(ctx), r, grpc.Peer(&at), grpc.Trailer(&trailer))
		if err != nil && (at.Addr == nil || NotBegun(err, trailer)) {
			sayNotBegun(ctx)
		}
		return reply, err
	}
	v, err := a.s.handOver(ctx, to)
	if v.Role == raft.Leader { // the answer rests on this node's leadership, which may have ended unnoticed
		err = cmp.Or(a.s.confirmMembers(ctx, v.Term), err)
	}
	if err != nil {
		return nil, err
	}
	return &raftpb.TransferReply{Leader: uint64(v.Leader), Term: uint64(v.Term)}, nil
}

// handOver transfers leadership to a node, by default the successor, and waits for a new leader. It also returns
// this node's state if the transfer is refused or times out.
func (s *Server) handOver(ctx context.Context, to raft.NodeID) (state, error) {
	if to == raft.None {
		if to = s.successor(ctx); to == raft.None {
			return state{}, status.Error(codes.FailedPrecondition, "no other voter is reachable")
		}
	}
	if to == s.cfg.ID {
		if v := s.view.get(); v.Role == raft.Leader {
			return v, nil
		}
	}
	var err error
	var term raft.Term
	if e := s.onLoop(ctx, func() {
		term = s.loop.replica.Core().Status().Term
		err = s.loop.replica.TransferLeadership(to)
	}); e != nil {
		return state{}, e
	}
	if err != nil {
		sayNotBegun(ctx)
	}
	if errors.Is(err, raft.ErrNotLeader) {
		return state{}, status.Error(codes.Unavailable, told(err))
	}
	if err != nil {
		return s.view.get(), status.Error(codes.FailedPrecondition, told(err))
	}
	ctx, cancel := context.WithTimeout(ctx, 2*s.cfg.Timeouts.ElectionMax)
	defer cancel()
	v, err := s.until(ctx, func(v *state) bool { return v.Term > term && v.Leader != raft.None })
	if err != nil && v.Role == raft.Leader {
		return v, status.Errorf(codes.Aborted, "node %v did not take over in time; %v remains the leader", to, s.cfg.ID)
	}
	return v, err
}

// successor returns the reachable voter, other than this node, with the longest log. A leaving voter comes last.
func (s *Server) successor(ctx context.Context) raft.NodeID {
	r, err := adminService{s: s}.Status(ctx, &raftpb.StatusRequest{})
	if err != nil {
		return raft.None
	}
	for _, kind := range []raftpb.Membership{raftpb.Membership_MEMBERSHIP_VOTER, raftpb.Membership_MEMBERSHIP_LEAVING} {
		best, most := raft.None, uint64(0)
		for _, n := range r.Nodes {
			if n.Reachable && n.Membership == kind && n.Id != uint64(s.cfg.ID) && n.LastIndex >= most {
				best, most = raft.NodeID(n.Id), n.LastIndex
			}
		}
		if best != raft.None {
			return best
		}
	}
	return raft.None
}
