package etcd36

import (
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"

	"raftsim/raft"
	"raftsim/scenarios/subject"
)

var rpcs = [...]raft.MessageKind{
	pb.MsgVote:          raft.MsgRequestVote,
	pb.MsgVoteResp:      raft.MsgVoteReply,
	pb.MsgPreVote:       raft.MsgRequestPreVote,
	pb.MsgPreVoteResp:   raft.MsgPreVoteReply,
	pb.MsgApp:           raft.MsgAppendEntries,
	pb.MsgAppResp:       raft.MsgAppendReply,
	pb.MsgHeartbeat:     raft.MsgAppendEntries,
	pb.MsgHeartbeatResp: raft.MsgAppendReply,
	pb.MsgSnap:          raft.MsgInstallSnapshot,
	pb.MsgTimeoutNow:    raft.MsgTimeoutNow,
	pb.MsgReadIndex:     raft.MsgReadIndex,
	pb.MsgReadIndexResp: raft.MsgReadIndexReply,
}

// Explain implements [subject.Explainer].
func (c *core) Explain(m pb.Message, rpc *subject.RPC) {
	if int(m.Type) < len(rpcs) {
		rpc.Kind = rpcs[m.Type]
	}
	rpc.Term = raft.Term(m.Term)
	rpc.Index = fromIndex(m.Index)
	rpc.LogTerm = raft.Term(m.LogTerm)
	rpc.Refused = m.Reject
	switch m.Type {
	case pb.MsgApp, pb.MsgHeartbeat:
		rpc.Entries = subject.Entries(m.Entries, fromEntry)
		rpc.Commit = fromIndex(m.Commit)
	case pb.MsgVote:
		rpc.Transfer = len(m.Context) > 0
	case pb.MsgSnap:
		rpc.Index = fromIndex(m.Snapshot.Metadata.Index)
		rpc.LogTerm = raft.Term(m.Snapshot.Metadata.Term)
		rpc.Snapshot = m.Snapshot.Data
	}
}

// Clone implements [subject.Cloner], which is only an optimization. The library may append to the entries that it
// receives, but never modifies an entry, a snapshot or a context once it has been sent.
func (c *core) Clone(m pb.Message) pb.Message {
	m.Entries = slices.Clip(m.Entries)
	return m
}
