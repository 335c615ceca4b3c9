package server

import (
	"cmp"
	"fmt"
	"strings"

	"raftsim/raft"
	"raftsim/raft/raftpb"
)

// alone reports whether the node has only itself in --peers. If it lost its data, it would found a cluster without
// asking anybody, so it must be its cluster's only member. Tests decide for themselves which nodes are founders.
func (s *Server) alone() bool { return len(s.cfg.others()) == 0 && !s.cfg.TestControl }

// refuseCompany returns an error if the node is alone, and there are other nodes among these members. The
// given addresses take precedence over the book's.
func (s *Server) refuseCompany(members []raft.NodeID, given []*raftpb.Address) error {
	peers := map[raft.NodeID]string{}
	for _, id := range members {
		peers[id] = cmp.Or(s.book.address(id, 0), "HOST:PORT")
	}
	for _, a := range given {
		peers[raft.NodeID(a.Node)] = cmp.Or(a.Address, peers[raft.NodeID(a.Node)])
	}
	peers[s.cfg.ID] = s.cfg.Peers[s.cfg.ID]
	if !s.alone() || len(peers) == 1 {
		return nil
	}
	var entries []string
	for _, id := range sorted(peers) {
		entries = append(entries, fmt.Sprintf("%v=%s", id, peers[id]))
	}
	return fmt.Errorf("node %v has only itself in --peers, so it can have no other members, or it would found a second "+
		"cluster after losing its data: restart it with --peers %s", s.cfg.ID, strings.Join(entries, ","))
}
