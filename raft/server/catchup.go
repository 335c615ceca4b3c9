package server

import (
	"fmt"
	"time"

	"raftsim/raft"
	"raftsim/raft/raftpb"
)

// A node that was away, or whose disk was replaced, counts for the cluster's safety only once it has what the others have. So it is not
// ready before it has applied all that was committed when it came back, or became a member.

// catchUp is the goal, and whether it was reached. The server's watch is who alters it.
type catchUp struct {
	// goal is an entry that is committed, so that the node comes to it whoever leads; 0 while none is known.
	goal    raft.Index
	reached bool
}

// askGoal asks the leader, whoever that is, until there is an answer.
func (s *Server) askGoal(goal chan<- raft.Index) {
	for {
		v := s.view.get()
		known := v.readable
		if v.Role != raft.Leader && v.Leader != raft.None {
			n, err := s.statusOf(s.ctx, v.Leader)
			if err == nil {
				known = committedBy(n)
			}
		}
		if known > 0 {
			goal <- known
			return
		}
		select {
		case <-time.After(100 * time.Millisecond):
		case <-s.ctx.Done():
			return
		}
	}
}

// committedBy is what a node knows to be committed if it leads, 0 while that may be less than what is.
func committedBy(n *raftpb.NodeStatus) raft.Index {
	switch {
	case n.Role != raft.Leader.String():
		return 0
	case n.Readable == nil: // an earlier version
		return max(raft.Index(n.Commit), 1)
	}
	return raft.Index(n.GetReadable())
}

// behind says what the node has yet to come to before it counts, "" for nothing.
func (s *Server) behind(v *state) string {
	c := s.progress.Load()
	switch {
	case c != nil && c.reached && !v.promoted(s.cfg.ID):
		return "it is not a voter yet; its promotion is waiting for a majority"
	case c != nil && c.reached:
		return ""
	case c == nil || c.goal == 0:
		return "it is waiting for the leader's commit index"
	}
	return fmt.Sprintf("it is catching up: it has applied entry %d of %d", v.Applied, c.goal)
}

// promoted says that a node is not one that is to be a voter and is none yet.
func (s *state) promoted(id raft.NodeID) bool {
	for _, m := range s.config.Learners {
		if m.ID == id && m.Promote {
			return false
		}
	}
	return true
}
