// Package found_test reproduces bugs of go.etcd.io/raft without raftsim.
package found_test

import (
	"testing"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// elect starts a node and runs it until it is the leader.
func elect(t *testing.T, disk *raft.MemoryStorage) *raft.RawNode {
	node, err := raft.NewRawNode(&raft.Config{
		ID: 1, ElectionTick: 10, HeartbeatTick: 1, Storage: disk, MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 8,
	})
	check(t, err)
	check(t, node.Campaign())
	for node.BasicStatus().RaftState != raft.StateLeader {
		handleReady(t, node, disk)
	}
	return node
}

// handleReady saves only what the library requires to be synced, which is all that a power failure leaves.
func handleReady(t *testing.T, node *raft.RawNode, disk *raft.MemoryStorage) raft.Ready {
	rd := node.Ready()
	if rd.MustSync {
		check(t, disk.Append(rd.Entries))
		check(t, disk.SetHardState(node.BasicStatus().HardState))
	}
	node.Advance(rd)
	return rd
}

func TestSoleVoterServesStaleRead(t *testing.T) {
	disk := raft.NewMemoryStorage()
	check(t, disk.ApplySnapshot(&pb.Snapshot{Metadata: &pb.SnapshotMetadata{
		Index: new(uint64(1)), Term: new(uint64(1)), ConfState: &pb.ConfState{Voters: []uint64{1}},
	}}))
	node := elect(t, disk)
	check(t, node.Propose([]byte("write")))
	for node.HasReady() {
		handleReady(t, node, disk)
	}
	acknowledged := node.BasicStatus().Applied

	node = elect(t, disk)
	node.ReadIndex([]byte("read"))
	reads := handleReady(t, node, disk).ReadStates
	if len(reads) != 1 || reads[0].Index >= acknowledged {
		t.Fatalf("got %v after index %d was applied; is the bug fixed?", reads, acknowledged)
	}
}
