package where

import (
	"cmp"
	"fmt"

	"raftsim/internal/explain/recording"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

var wireKinds = map[raftdef.MessageKind]wire.Kind{
	raftdef.MsgRequestVote: wire.Vote, raftdef.MsgVoteReply: wire.VoteReply,
	raftdef.MsgRequestPreVote: wire.PreVote, raftdef.MsgPreVoteReply: wire.PreVoteReply,
	raftdef.MsgAppendEntries: wire.Append, raftdef.MsgAppendReply: wire.AppendReply,
	raftdef.MsgInstallSnapshot: wire.Snapshot, raftdef.MsgInstallReply: wire.SnapshotReply,
}

// eventSteps returns the steps of in-process nodes, which finish their work within each event.
func eventSteps(r *recording.Run) *steps {
	s, byEvent := &steps{Run: r, single: true}, map[uint64]*step{}
	for i := range r.Events {
		e := &r.Events[i]
		t := &recording.Transmission{
			Event: i, At: e.At, Kind: wireKinds[e.RPC], From: e.From, To: e.Node, Term: e.Term,
			Rejected: e.Kind == recording.NoVote || e.Kind == recording.Refusal,
		}
		// The recording has no event for the sending of a message, so its delivery or loss completes the sender's step.
		if cause := byEvent[e.Cause]; cause != nil && t.Kind != 0 && cause.node == e.From {
			if t.Kind.IsReply() && cause.kind == (kind{handling, t.Kind - 1}) {
				cause.reply = t
			} else if !t.Kind.IsReply() && cause.activity == ticking {
				cause.kind, cause.transmission = kind{sending, t.Kind}, t
			}
		}
		one := &step{node: e.Node, first: i, last: i}
		switch {
		case e.Node == raftdef.None:
			continue
		case e.Kind.Sent() && t.Kind != 0:
			one.kind, one.transmission = kind{handling, t.Kind}, t
		case e.Kind.Sent():
			one.title = fmt.Sprintf("%v handled %s from %v", e.Node, e.Name, e.From)
		case e.Kind == recording.Request:
			one.activity = serving
		case e.Kind == recording.Boot:
			one.activity = booting
		case e.Kind == recording.Timer || e.Kind == recording.ElectionTimer:
			one.activity = ticking
		case e.Kind == recording.Sync:
			one.activity = syncing
		default:
			continue
		}
		s.all, byEvent[e.ID] = append(s.all, one), one
		if one.activity == syncing { // a message that waited for the sync belongs to the step that began it
			byEvent[e.ID] = cmp.Or(byEvent[e.Cause], one)
		}
	}
	return s
}
