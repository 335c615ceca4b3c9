package server

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"google.golang.org/grpc"

	"raftsim/raft"
	"raftsim/raft/raftpb"
	"raftsim/raft/wal"
)

type ticket = wal.SyncTicket

const levelInfo = slog.LevelInfo

// known asks the others whether this node, which has no log, has taken part before: then it is not the one that made
// those promises, and must not vote in its name. The answers of nodes that have been members settle it, once these nodes and this one
// are a majority. A node without a log may have lost it as well, so that at a cluster's first start all have to answer: otherwise
// nodes that lost their disks would begin a new cluster while the node that still has the data is down.
func (s *Server) known(ctx context.Context) (bool, error) {
	others := s.cfg.others()
	answered := make(map[raft.NodeID]bool)
	begun := 0 // how many of them have been members
	conns := make(map[raft.NodeID]*grpc.ClientConn)
	defer func() {
		for _, c := range conns {
			c.Close()
		}
	}()
	for tries := 0; ; tries++ {
		for _, id := range others {
			if answered[id] {
				continue
			}
			if conns[id] == nil {
				c, err := grpc.NewClient("passthrough:///"+s.cfg.Peers[id], s.dialOptions(id)...)
				if err != nil {
					return false, fmt.Errorf("node %v cannot be reached: %w", id, err)
				}
				conns[id] = c
			}
			asking, cancel := context.WithTimeout(ctx, time.Second)
			met, err := raftpb.NewPeerClient(conns[id]).Meet(asking, s.hello(id))
			cancel()
			if err != nil {
				if text, ok := s.refusals.say("Node %v cannot ask Node %v whether it was a member before: %s",
					s.cfg.ID, id, reason(err)); ok && tries > 20 {
					s.log(text)
				}
				continue
			}
			if met.Known {
				return true, nil
			}
			answered[id] = true
			if met.Begun {
				begun++
			}
		}
		if len(answered) == len(others) || begun >= (len(others)+1)/2 {
			return false, nil
		}
		waits := fmt.Sprintf("has no data and is waiting for %s, which may have some: start every node in --peers or, "+
			"for a new cluster, list only the nodes that exist", missing(others, answered))
		s.waits.Store(&waits)
		if tries == 20 {
			s.log(fmt.Sprintf("Node %v %s", s.cfg.ID, waits))
		}
		select {
		case <-ctx.Done():
			return false, errToldToStop
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// join asks to be made a member until the node is one. That whoever was asked has done so is not enough: if the disk of a member of
// that name is gone, the leader may not have noticed yet that this is another node.
func (s *Server) join() {
	request := &raftpb.ChangeMembersRequest{Self: true, Add: []*raftpb.Newcomer{{Id: uint64(s.cfg.ID), Address: s.advertised}}}
	for {
		if v := s.view.get(); v.member(s.cfg.ID) {
			s.log(fmt.Sprintf("Node %v has joined", s.cfg.ID))
			return
		}
		s.askOthers(5*time.Second, func(ctx context.Context, id raft.NodeID, conn *dialed) bool {
			_, err := raftpb.NewPeerClient(conn).Meet(ctx, s.hello(id)) // which a node of another cluster refuses
			if err == nil {
				if _, err = raftpb.NewAdminClient(conn).ChangeMembers(s.inCluster(ctx), request); err == nil {
					return true
				}
			}
			if text, ok := s.refusals.say("Node %v failed to join through Node %v: %s", s.cfg.ID, id, reason(err)); ok {
				s.log(text)
			}
			return false
		})
		select {
		case <-time.After(500 * time.Millisecond):
		case <-s.ctx.Done():
			return
		}
	}
}

// missing names those that have not answered.
func missing(others []raft.NodeID, answered map[raft.NodeID]bool) string {
	var names []string
	for _, id := range others {
		if !answered[id] {
			names = append(names, id.String())
		}
	}
	return strings.Join(names, " and ")
}
