package subject

import "raftsim/raft/raftdef"

// RPC describes a message in the terms of the Raft paper. Fields that do not apply to its Kind are ignored.
type RPC struct {
	// Kind is 0 if the message is not a Raft RPC.
	Kind raftdef.MessageKind
	// Term is the message's term. In a pre-vote request or a granted reply, it is the term in which the candidate would
	// campaign.
	Term raftdef.Term
	// Index and LogTerm identify the candidate's last entry in vote requests, the entry before Entries in
	// AppendEntries, and the last covered entry in InstallSnapshot. In AppendEntriesReply, Index is the match index.
	// It is 0 in the reply to a heartbeat, unless the leader takes it as a match index.
	Index   raftdef.Index
	LogTerm raftdef.Term
	// Entries and Commit, the leader's commit index, apply to AppendEntries.
	Entries []raftdef.Entry
	Commit  raftdef.Index
	// Refused marks a reply that denies a vote or rejects an append.
	Refused bool
	// Transfer marks a RequestVote caused by a leadership transfer.
	Transfer bool
	// Snapshot is the data of an InstallSnapshot.
	Snapshot []byte
}

// message fills in m.
func (r *RPC) message(m *raftdef.Message) {
	if r.Index == 0 {
		r.LogTerm = 0 // whatever the core calls the term of no entry
	}
	m.Kind, m.Term = r.Kind, r.Term
	switch r.Kind {
	case raftdef.MsgRequestVote:
		m.RequestVote = raftdef.RequestVote{LastIndex: r.Index, LastTerm: r.LogTerm, Transfer: r.Transfer}
	case raftdef.MsgVoteReply:
		m.VoteReply.Granted = !r.Refused
	case raftdef.MsgRequestPreVote:
		m.Term = max(m.Term, 1) - 1
		m.PreVote = raftdef.PreVote{Campaign: r.Term, LastIndex: r.Index, LastTerm: r.LogTerm}
	case raftdef.MsgPreVoteReply:
		if m.PreVoteReply.Granted = !r.Refused; !r.Refused {
			m.Term = max(m.Term, 1) - 1 // a grant may have the voter's own term
		}
	case raftdef.MsgAppendEntries:
		m.Append = raftdef.AppendEntries{PrevIndex: r.Index, PrevTerm: r.LogTerm, Commit: r.Commit, Entries: r.Entries}
	case raftdef.MsgAppendReply:
		m.AppendReply = raftdef.AppendReply{Success: !r.Refused, Match: r.Index}
	case raftdef.MsgInstallSnapshot:
		m.Install = raftdef.InstallSnapshot{Index: r.Index, Term: r.LogTerm, Data: r.Snapshot}
	}
}
