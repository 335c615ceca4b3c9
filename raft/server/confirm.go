package server

import (
	"context"
	"math"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"raftsim/raft"
	"raftsim/raft/kv"
	"raftsim/raft/raftpb"
)

// confirmMembers returns nil if every configuration that this node has had so far as the leader of term is committed,
// and was the latest at the time. A deposed leader may not know of later changes, so an answer that commits no entry of
// its own needs the same confirmation as a read (Raft dissertation §6.4).
func (s *Server) confirmMembers(ctx context.Context, term raft.Term) error {
	var before raft.Status
	if err := s.onLoop(ctx, func() { before = s.loop.replica.Core().Status() }); err != nil {
		return err
	}
	unconfirmed := status.Errorf(codes.Unavailable,
		"node %v cannot confirm that it is still the leader: retry, or see raftd status", s.cfg.ID)
	if before.Role != raft.Leader || before.Term != term {
		return unconfirmed
	}
	// No client has this session, so a read that goes through the log is answered as expired once it is committed.
	read, err := s.submit(ctx, &call{
		req: kv.Request{Session: math.MaxUint64, Seq: 1, Op: kv.Get, Key: "\x00"}, internal: true,
	})
	if err != nil {
		return unconfirmed
	}
	// A follower also serves reads, and the view may not show a new term yet.
	var after raft.Term
	if err := s.onLoop(ctx, func() { after = s.loop.replica.Core().Term() }); err != nil {
		return err
	}
	if after != term || read.Status != raftpb.Status_STATUS_OK && read.Status != raftpb.Status_STATUS_EXPIRED {
		return unconfirmed
	}
	index := before.ConfigurationIndex
	v, err := s.until(ctx, func(v *state) bool { return v.Role != raft.Leader || v.Term != term || v.Commit >= index })
	if err == nil && (v.Term != term || v.Commit < index) {
		return unconfirmed
	}
	return err
}

// refuseChange returns the refusal of a change by the leader of term, unless it may rest on a stale configuration.
func (s *Server) refuseChange(ctx context.Context, term raft.Term, refusal error) error {
	if err := s.confirmMembers(ctx, term); err != nil {
		sayNotBegun(ctx)
		return err
	}
	return refusal
}
