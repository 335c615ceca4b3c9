package wire

import (
	"raftsim/internal/wire/record"
	"raftsim/raft"
)

// Convert describes an RPC with every field that a decoder could find in it. It reports false for other messages.
func Convert(m *raft.Message, showsMembers bool) (Message, bool) {
	if m == nil {
		return Message{}, false
	}
	w := Message{Has: HasTerm, Term: int64(m.Term)}
	position := func(kind Kind, index raft.Index, term raft.Term) {
		w.Kind, w.Index, w.LogTerm = kind, int64(index), int64(term)
		w.Has |= HasIndex | HasLogTerm
	}
	reply := func(kind Kind, ok bool) { w.Kind, w.OK, w.Has = kind, ok, w.Has|HasOK }
	switch m.Kind {
	case raft.MsgRequestVote:
		position(Vote, m.RequestVote.LastIndex, m.RequestVote.LastTerm)
	case raft.MsgVoteReply:
		reply(VoteReply, m.VoteReply.Granted)
	case raft.MsgRequestPreVote:
		position(PreVote, m.PreVote.LastIndex, m.PreVote.LastTerm)
		w.Term = int64(m.PreVote.Campaign)
	case raft.MsgPreVoteReply:
		reply(PreVoteReply, m.PreVoteReply.Granted)
	case raft.MsgTimeoutNow:
		w.Kind = TimeoutNow
	case raft.MsgAppendEntries:
		a := &m.Append
		position(Append, a.PrevIndex, a.PrevTerm)
		w.Commit, w.Entries = int64(a.Commit), entries(a.Entries, showsMembers)
		w.Has |= HasCommit | HasEntries
		if a.PrevIndex == 0 && len(a.Entries) == 0 { // the form that adapters give to a separate heartbeat
			w.Kind, w.Has = Heartbeat, HasTerm|HasCommit
		}
	case raft.MsgAppendReply:
		r := &m.AppendReply
		reply(AppendReply, r.Success)
		w.Index, w.Has = int64(max(r.Match, r.PrevIndex)), w.Has|HasIndex
		switch {
		case r.Success && r.Match == 0:
			w.Kind, w.Index, w.Has = HeartbeatReply, 0, HasTerm
		case r.Success:
			w.Index = int64(r.Match)
		case r.HintIndex > 0:
			w.LastIndex, w.Has = int64(r.HintIndex), w.Has|HasLastIndex
		}
	case raft.MsgInstallSnapshot:
		s := &m.Install
		position(Snapshot, s.Index, s.Term)
		w.Partial = s.Offset+uint64(len(s.Data)) < s.Size
		if showsMembers && s.Configuration != nil {
			w.Members = MembersOf(s.Configuration)
		}
	case raft.MsgInstallReply:
		reply(SnapshotReply, m.InstallReply.Done)
		w.Index, w.Has = int64(m.InstallReply.Index), w.Has|HasIndex
	default:
		return Message{}, false
	}
	return w, true
}

func entries(from []raft.Entry, showsMembers bool) []Entry {
	list := make([]Entry, len(from))
	for i, e := range from {
		list[i] = Entry{
			Has: HasIndex | HasTerm | HasDigest, Index: int64(e.Index), Term: int64(e.Term),
			Digest: Digest(e.Data), Command: new(record.String(string(e.Data))),
			Configuration: e.Kind == raft.EntryConfiguration,
		}
		if list[i].Configuration && showsMembers {
			if c, err := raft.DecodeConfiguration(e.Data); err == nil {
				list[i].Members = MembersOf(&c)
			}
		}
	}
	return list
}

// MembersOf returns the voters of a configuration of the built-in Raft.
func MembersOf(c *raft.Configuration) *Members {
	var m Members
	for _, v := range c.Voters {
		m.Voters = append(m.Voters, v.ID)
	}
	for _, v := range c.Outgoing {
		m.Outgoing = append(m.Outgoing, v.ID)
	}
	return &m
}
