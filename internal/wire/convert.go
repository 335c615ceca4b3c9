package wire

import (
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
)

// Convert describes an RPC with every field that a decoder could find in it. It reports false for other messages.
func Convert(m *raftdef.Message, showsMembers bool) (Message, bool) {
	if m == nil {
		return Message{}, false
	}
	w := Message{Has: HasTerm, Term: int64(m.Term)}
	position := func(kind Kind, index raftdef.Index, term raftdef.Term) {
		w.Kind, w.Index, w.LogTerm = kind, int64(index), int64(term)
		w.Has |= HasIndex | HasLogTerm
	}
	reply := func(kind Kind, ok bool) { w.Kind, w.OK, w.Has = kind, ok, w.Has|HasOK }
	switch m.Kind {
	case raftdef.MsgRequestVote:
		position(Vote, m.RequestVote.LastIndex, m.RequestVote.LastTerm)
	case raftdef.MsgVoteReply:
		reply(VoteReply, m.VoteReply.Granted)
	case raftdef.MsgRequestPreVote:
		position(PreVote, m.PreVote.LastIndex, m.PreVote.LastTerm)
		w.Term = int64(m.PreVote.Campaign)
	case raftdef.MsgPreVoteReply:
		reply(PreVoteReply, m.PreVoteReply.Granted)
	case raftdef.MsgTimeoutNow:
		w.Kind = TimeoutNow
	case raftdef.MsgAppendEntries:
		a := &m.Append
		position(Append, a.PrevIndex, a.PrevTerm)
		w.Commit, w.Entries = int64(a.Commit), entries(a.Entries, showsMembers)
		w.Has |= HasCommit | HasEntries
		if a.PrevIndex == 0 && len(a.Entries) == 0 { // the form that adapters give to a separate heartbeat
			w.Kind, w.Has = Heartbeat, HasTerm|HasCommit
		}
	case raftdef.MsgAppendReply:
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
	case raftdef.MsgInstallSnapshot:
		s := &m.Install
		position(Snapshot, s.Index, s.Term)
		w.Partial = s.Offset+uint64(len(s.Data)) < s.Size
		if showsMembers && s.Configuration != nil {
			w.Members = MembersOf(s.Configuration)
		}
	case raftdef.MsgInstallReply:
		reply(SnapshotReply, m.InstallReply.Done)
		w.Index, w.Has = int64(m.InstallReply.Index), w.Has|HasIndex
	default:
		return Message{}, false
	}
	return w, true
}

func entries(from []raftdef.Entry, showsMembers bool) []Entry {
	list := make([]Entry, len(from))
	for i, e := range from {
		list[i] = Entry{
			Has: HasIndex | HasTerm | HasDigest, Index: int64(e.Index), Term: int64(e.Term),
			Digest: Digest(e.Data), Command: new(record.String(string(e.Data))),
			Configuration: e.Kind == raftdef.EntryConfiguration,
		}
		if list[i].Configuration && showsMembers {
			if c, err := raftdef.DecodeConfiguration(e.Data); err == nil {
				list[i].Members = MembersOf(&c)
			}
		}
	}
	return list
}

// MembersOf returns the voters of a configuration of the built-in Raft.
func MembersOf(c *raftdef.Configuration) *Members {
	var m Members
	for _, v := range c.Voters {
		m.Voters = append(m.Voters, v.ID)
	}
	for _, v := range c.Outgoing {
		m.Outgoing = append(m.Outgoing, v.ID)
	}
	return &m
}
