package etcd

import (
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
func (c *core) Explain(m message, rpc *subject.RPC) {
	if int(get(m.Type)) < len(rpcs) {
		rpc.Kind = rpcs[get(m.Type)]
	}
	rpc.Term = raft.Term(get(m.Term))
	rpc.Index = fromIndex(get(m.Index))
	rpc.LogTerm = raft.Term(get(m.LogTerm))
	rpc.Refused = get(m.Reject)
	switch get(m.Type) {
	case pb.MsgApp, pb.MsgHeartbeat:
		rpc.Entries = subject.Entries(m.Entries, fromEntry)
		rpc.Commit = fromIndex(get(m.Commit))
	case pb.MsgVote:
		rpc.Transfer = len(m.Context) > 0
	case pb.MsgSnap:
		rpc.Index = fromIndex(get(m.Snapshot.Metadata.Index))
		rpc.LogTerm = raft.Term(get(m.Snapshot.Metadata.Term))
		rpc.Snapshot = m.Snapshot.Data
	}
}
