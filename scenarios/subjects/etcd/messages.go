package etcd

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
func (c *core) Explain(m *pb.Message, rpc *subject.RPC) {
	if int(m.GetType()) < len(rpcs) {
		rpc.Kind = rpcs[m.GetType()]
	}
	rpc.Term = raft.Term(m.GetTerm())
	rpc.Index = fromIndex(m.GetIndex())
	rpc.LogTerm = raft.Term(m.GetLogTerm())
	rpc.Refused = m.GetReject()
	switch m.GetType() {
	case pb.MsgApp, pb.MsgHeartbeat:
		rpc.Entries = subject.Entries(m.Entries, fromEntry)
		rpc.Commit = fromIndex(m.GetCommit())
	case pb.MsgVote:
		rpc.Transfer = len(m.Context) > 0
	case pb.MsgSnap:
		rpc.Index = fromIndex(m.Snapshot.Metadata.GetIndex())
		rpc.LogTerm = raft.Term(m.Snapshot.Metadata.GetTerm())
		rpc.Snapshot = m.Snapshot.Data
	}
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
