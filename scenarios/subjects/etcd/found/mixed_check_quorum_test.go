package found_test

import (
	"io"
	"log"
	"testing"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

func TestNodeWithoutCheckQuorumNeverRejoins(t *testing.T) {
	for _, checkQuorum := range []bool{false, true} {
		if got := rejoins(t, checkQuorum); got != checkQuorum {
			t.Errorf("with CheckQuorum %v on node 3, it rejoined: %v", checkQuorum, got)
		}
	}
}

// rejoins cuts node 3 off from two nodes with CheckQuorum, and reports whether it knows a leader afterwards.
func rejoins(t *testing.T, checkQuorum bool) bool {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	var nodes [3]*raft.RawNode
	var disks [3]*raft.MemoryStorage
	for i := range nodes {
		disks[i] = raft.NewMemoryStorage()
		check(disks[i].ApplySnapshot(&raftpb.Snapshot{Metadata: &raftpb.SnapshotMetadata{
			Index: new(uint64(1)), Term: new(uint64(1)), ConfState: &raftpb.ConfState{Voters: []uint64{1, 2, 3}},
		}}))
		node, err := raft.NewRawNode(&raft.Config{
			ID: uint64(i + 1), ElectionTick: 10, HeartbeatTick: 1, Storage: disks[i], MaxInflightMsgs: 8,
			MaxSizePerMsg: 1024, CheckQuorum: i < 2 || checkQuorum,
			Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
		})
		check(err)
		nodes[i] = node
	}
	check(nodes[0].Campaign())
	const healed = 100
	for tick := range 2000 {
		for i, node := range nodes {
			node.Tick()
			ready := node.Ready()
			check(disks[i].Append(ready.Entries))
			node.Advance(ready)
			for _, m := range ready.Messages {
				if tick >= healed || m.GetFrom() != 3 && m.GetTo() != 3 {
					check(nodes[m.GetTo()-1].Step(m))
				}
			}
		}
	}
	return nodes[2].BasicStatus().Lead != raft.None
}
