package etcd

import (
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"
)

// The other files of this directory are symbolic links to the adapter for v3.7. In v3.6, records and their fields are
// values.

const version = "v3.6.0"

type (
	message  = pb.Message
	entry    = pb.Entry
	snapshot = pb.Snapshot
)

func get[T any](v T) T     { return v }
func field[T any](v T) T   { return v }
func record[T any](p *T) T { return *p }

func singleChange(kind pb.ConfChangeType, id uint64) pb.ConfChangeSingle {
	return pb.ConfChangeSingle{Type: kind, NodeID: id}
}

func decodeConfChange(data []byte) (*pb.ConfChangeV2, error) {
	change := &pb.ConfChangeV2{}
	return change, change.Unmarshal(data)
}

// Clone implements [subject.Cloner], which is only an optimization. The library may append to the entries that it
// receives, but never modifies an entry, a snapshot or a context once it has been sent.
func (c *core) Clone(m pb.Message) pb.Message {
	m.Entries = slices.Clip(m.Entries)
	return m
}
