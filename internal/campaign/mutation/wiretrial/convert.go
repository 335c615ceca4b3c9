package wiretrial

import (
	"raftsim/internal/wire"
	"raftsim/raft"
)

// convert describes an RPC with every field that a decoder could find in it. It reports false for other messages.
func convert(m *raft.Message, showsMembers bool) (wire.Message, bool) {
	if m == nil {
		return wire.Message{}, false
	}
	w := wire.Message{Has: wire.HasTerm, Term: int64(m.Term)}
	position := func(kind wire.Kind, index raft.Index, term raft.Term) {
		w.Kind, w.Index, w.LogTerm = kind, int64(index), int64(term)
		w.Has |= wire.HasIndex | wire.HasLogTerm
	}
	reply := func(kind wire.Kind, ok bool) { w.Kind, w.OK, w.Has = kind, ok, w.Has|wire.HasOK }
	switch m.Kind {
	case raft.MsgRequestVote:
		position(wire.Vote, m.RequestVote.LastIndex, m.RequestVote.LastTerm)
	case raft.MsgVoteReply:
		reply(wire.VoteReply, m.VoteReply.Granted)
	case raft.MsgRequestPreVote:
		position(wire.PreVote, m.PreVote.LastIndex, m.PreVote.LastTerm)
		w.Term = int64(m.PreVote.Campaign)
	case raft.MsgPreVoteReply:
		reply(wire.PreVoteReply, m.PreVoteReply.Granted)
	case raft.MsgTimeoutNow:
		w.Kind = wire.TimeoutNow
	case raft.MsgAppendEntries:
		a := &m.Append
		position(wire.Append, a.PrevIndex, a.PrevTerm)
		w.Commit, w.Entries = int64(a.Commit), entries(a.Entries, showsMembers)
		w.Has |= wire.HasCommit | wire.HasEntries
		if a.PrevIndex == 0 && len(a.Entries) == 0 { // the form that adapters give to a separate heartbeat
			w.Kind, w.Has = wire.Heartbeat, wire.HasTerm|wire.HasCommit
		}
	case raft.MsgAppendReply:
		r := &m.AppendReply
		reply(wire.AppendReply, r.Success)
		w.Index, w.Has = int64(max(r.Match, r.PrevIndex)), w.Has|wire.HasIndex
		switch {
		case r.Success && r.Match == 0:
			w.Kind, w.Index, w.Has = wire.HeartbeatReply, 0, wire.HasTerm
		case r.Success:
			w.Index = int64(r.Match)
		case r.HintIndex > 0:
			w.LastIndex, w.Has = int64(r.HintIndex), w.Has|wire.HasLastIndex
		}
	case raft.MsgInstallSnapshot:
		s := &m.Install
		position(wire.Snapshot, s.Index, s.Term)
		w.Partial = s.Offset+uint64(len(s.Data)) < s.Size
		if showsMembers && s.Configuration != nil {
			w.Members = members(s.Configuration)
		}
	case raft.MsgInstallReply:
		reply(wire.SnapshotReply, m.InstallReply.Done)
		w.Index, w.Has = int64(m.InstallReply.Index), w.Has|wire.HasIndex
	default:
		return wire.Message{}, false
	}
	return w, true
}

func entries(from []raft.Entry, showsMembers bool) []wire.Entry {
	list := make([]wire.Entry, len(from))
	for i, e := range from {
		list[i] = wire.Entry{
			Has: wire.HasIndex | wire.HasTerm | wire.HasDigest, Index: int64(e.Index), Term: int64(e.Term),
			Digest: wire.Digest(e.Data), Configuration: e.Kind == raft.EntryConfiguration,
		}
		if list[i].Configuration && showsMembers {
			if c, err := raft.DecodeConfiguration(e.Data); err == nil {
				list[i].Members = members(&c)
			}
		}
	}
	return list
}

func members(c *raft.Configuration) *wire.Members {
	var m wire.Members
	for _, v := range c.Voters {
		m.Voters = append(m.Voters, v.ID)
	}
	for _, v := range c.Outgoing {
		m.Outgoing = append(m.Outgoing, v.ID)
	}
	return &m
}
