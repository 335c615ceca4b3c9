package server

import (
	"context"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"raftsim/raft"
)

// awaitMajority waits until the voters that a change leads to have a running majority. A configuration takes effect
// when it is appended, so without that majority the cluster would stop, and could not commit a change that undoes it.
// It returns the configuration that it has checked, or nil if this node does not lead.
func (s *Server) awaitMajority(
	ctx context.Context, change *raft.Change, running map[raft.NodeID]raft.Incarnation,
) (*raft.Configuration, error) {
	for absent := ""; ; {
		v := s.view.get()
		if v.Role != raft.Leader {
			return nil, nil
		}
		names := s.absentVoters(ctx, v.config, change, rejoining(v.config, change, running))
		if names == "" {
			return v.config, nil
		}
		if absent == "" || ctx.Err() == nil { // the deadline also cuts off the answers of running nodes
			absent = names
		}
		select {
		case <-time.After(100 * time.Millisecond):
		case <-ctx.Done():
			return nil, status.Errorf(codes.DeadlineExceeded,
				"nothing was changed, because the new voters have no running majority without %s", absent)
		}
	}
}

// rejoining returns the wiped voters that a change adds back, given the incarnations that are running.
func rejoining(c *raft.Configuration, change *raft.Change, running map[raft.NodeID]raft.Incarnation) []raft.NodeID {
	var ids []raft.NodeID
	for _, m := range c.Voters {
		wiped := running[m.ID] != 0 && running[m.ID] != m.Incarnation
		if wiped && slices.Contains(change.Join, m.ID) && !slices.Contains(change.Remove, m.ID) {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// absentVoters names the voters that are missing from a majority after a step of a change, or returns "".
func (s *Server) absentVoters(
	ctx context.Context, c *raft.Configuration, change *raft.Change, wiped []raft.NodeID,
) string {
	if len(change.Learn)+len(change.Remove) == 0 {
		return "" // a node becomes a voter only by catching up, which shows that it runs
	}
	// The sets follow the rules of [raft.Change]: voters that are replaced stay until the second step.
	isNew := func(id raft.NodeID) bool { return !c.Voter(id) || slices.Contains(wiped, id) }
	swaps := slices.ContainsFunc(change.Remove, c.Voter) && slices.ContainsFunc(change.Join, isNew)
	first := slices.DeleteFunc(slices.Clone(c.Voters), func(m raft.Member) bool {
		return isNew(m.ID) || slices.Contains(change.Learn, m.ID) || !swaps && slices.Contains(change.Remove, m.ID)
	})
	second := slices.DeleteFunc(slices.Clone(first), func(m raft.Member) bool {
		return slices.Contains(change.Remove, m.ID) || m.Swap && !slices.Contains(change.Join, m.ID)
	})
	incoming := make(map[raft.NodeID]bool)
	for _, id := range change.Join {
		if swaps && isNew(id) {
			incoming[id] = true
		}
	}
	for _, m := range c.Learners {
		if m.Swap && !slices.Contains(change.Learn, m.ID) && !slices.Contains(change.Remove, m.ID) {
			incoming[m.ID] = true
		}
	}
	absent := ""
	if len(first) < len(c.Voters) {
		absent = s.absentFrom(ctx, first, 0)
	}
	if absent == "" && len(incoming) > 0 {
		absent = s.absentFrom(ctx, second, len(incoming))
	}
	return absent
}

// absentFrom asks voters whether they run, and returns "" as soon as they form a majority with a number of incoming
// voters. Otherwise it names those that are down, unreachable or wiped.
func (s *Server) absentFrom(ctx context.Context, voters []raft.Member, incoming int) string {
	answers := make(chan raft.NodeID, len(voters))
	var ids []raft.NodeID
	for _, m := range voters {
		ids = append(ids, m.ID)
		go func() {
			if s.runs(ctx, m) {
				answers <- m.ID
			} else {
				answers <- raft.None
			}
		}()
	}
	running := make(map[raft.NodeID]bool)
	for range voters {
		if id := <-answers; id != raft.None {
			running[id] = true
		}
		if 2*(len(running)+incoming) > len(voters)+incoming {
			return ""
		}
	}
	return missing(ids, running)
}

// runs reports whether a member responds, and still has the data with which it became one. Its status is not enough,
// because Raft's replies use a connection that the member must open itself.
func (s *Server) runs(ctx context.Context, m raft.Member) bool {
	if m.ID == s.cfg.ID {
		return true
	}
	n, err := s.statusOf(ctx, m.ID)
	return err == nil && raft.Incarnation(n.Incarnation) == m.Incarnation && s.peer(m.ID).repliedRecently()
}

// recordReply records that a follower has replied, if m is such a reply.
func (l *loop) recordReply(m *raft.Message) {
	if p := l.peers[m.From]; p != nil && (m.Kind == raft.MsgAppendReply || m.Kind == raft.MsgInstallReply) {
		p.replyExpiry.Store(int64(l.now + l.s.peerTimeout()))
	}
}

// repliedRecently reports whether the node has replied as a follower within [Server.peerTimeout].
func (p *peer) repliedRecently() bool {
	return time.Since(p.s.loop.began) < time.Duration(p.replyExpiry.Load())
}
