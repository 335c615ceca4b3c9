package etcd

import (
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// This file holds all that differs between versions of the library. Since v3.7, records and their fields are pointers.
// ../etcd36 builds the other files against v3.6.

const version = "v3.7.0"

type (
	message  = *pb.Message
	entry    = *pb.Entry
	snapshot = *pb.Snapshot
)

// get returns the value of an optional field, or zero.
func get[T any](p *T) (v T) {
	if p != nil {
		v = *p
	}
	return v
}

func field[T any](v T) *T   { return &v }
func record[T any](p *T) *T { return p }

func singleChange(kind pb.ConfChangeType, id uint64) *pb.ConfChangeSingle {
	return &pb.ConfChangeSingle{Type: &kind, NodeId: &id}
}

func decodeConfChange(data []byte) (*pb.ConfChangeV2, error) {
	change := &pb.ConfChangeV2{}
	return change, proto.Unmarshal(data, change)
}

// Clone implements [subject.Cloner], which is only an optimization. The library replaces fields of a message that it
// forwards, and may append to the entries that it receives. It modifies nothing else once a message is sent, so the
// frequent types need no copy.
func (c *core) Clone(m *pb.Message) *pb.Message {
	switch m.GetType() {
	case pb.MsgApp, pb.MsgAppResp, pb.MsgHeartbeat, pb.MsgHeartbeatResp,
		pb.MsgStorageAppendResp, pb.MsgStorageApplyResp:
		if len(m.Entries) == cap(m.Entries) {
			return m
		}
	}
	return &pb.Message{
		Type:       m.Type,
		To:         m.To,
		From:       m.From,
		Term:       m.Term,
		LogTerm:    m.LogTerm,
		Index:      m.Index,
		Entries:    slices.Clone(m.Entries),
		Commit:     m.Commit,
		Vote:       m.Vote,
		Snapshot:   m.Snapshot,
		Reject:     m.Reject,
		RejectHint: m.RejectHint,
		Context:    m.Context,
	}
}
