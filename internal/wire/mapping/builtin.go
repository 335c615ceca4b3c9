package mapping

import (
	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
)

// This file maps the protocols whose fields are known exactly.

const (
	hasPosition = wire.HasTerm | wire.HasIndex | wire.HasLogTerm
	hasOutcome  = wire.HasTerm | wire.HasOK
	wholeAppend = hasPosition | wire.HasCommit | wire.HasEntries
	wholeEntry  = wire.HasTerm | wire.HasIndex | wire.HasDigest
)

// typedDigest hashes an entry's type and data.
func typedDigest(entryType, data record.Value) uint64 { return digest(data) + uint64(entryType.Int) }

// etcdKinds is indexed by raftpb.MessageType.
var etcdKinds = [...]wire.Kind{
	3: wire.Append, 4: wire.AppendReply, 5: wire.Vote, 6: wire.VoteReply, 7: wire.Snapshot, 8: wire.Heartbeat,
	9: wire.HeartbeatReply, 14: wire.TimeoutNow, 17: wire.PreVote, 18: wire.PreVoteReply,
}

func etcdMessage(v record.Value) *wire.Message {
	number, term := v.Get("type").Int, v.Get("term").Int
	// The transport's keep-alive is a heartbeat without a term.
	if number < 0 || number >= int64(len(etcdKinds)) || etcdKinds[number] == 0 || term == 0 {
		return nil
	}
	m := &wire.Message{Kind: etcdKinds[number], Has: wire.HasTerm, Term: term}
	index, accepted := v.Get("index").Int, v.Get("reject").Int == 0
	switch m.Kind {
	case wire.Vote, wire.PreVote:
		m.Has, m.Index, m.LogTerm = hasPosition, index, v.Get("logTerm").Int
	case wire.VoteReply, wire.PreVoteReply:
		m.Has, m.OK = hasOutcome, accepted
	case wire.Append:
		m.Has, m.Index, m.LogTerm, m.Commit = wholeAppend, index, v.Get("logTerm").Int, v.Get("commit").Int
		for _, e := range v.Get("entries").Fields {
			m.Entries = append(m.Entries, wire.Entry{
				Has: wholeEntry, Index: e.Get("Index").Int, Term: e.Get("Term").Int,
				Digest: typedDigest(e.Get("Type"), e.Get("Data")), Configuration: e.Get("Type").Int != 0,
				Command: new(e.Get("Data")),
			})
		}
	case wire.AppendReply:
		switch {
		case !accepted:
			m.Has, m.Index, m.LastIndex = hasOutcome|wire.HasIndex|wire.HasLastIndex, index, v.Get("rejectHint").Int
		case index > 0:
			m.Has, m.OK, m.Index = hasOutcome|wire.HasIndex, true, index
		default:
			// An empty reply tells a deposed leader of the new term, and acknowledges nothing.
		}
	case wire.Heartbeat:
		m.Has, m.Commit = wire.HasTerm|wire.HasCommit, v.Get("commit").Int
	case wire.Snapshot:
		metadata := v.Get("snapshot").Get("metadata")
		m.Has, m.Index, m.LogTerm = hasPosition, metadata.Get("index").Int, metadata.Get("term").Int
	}
	return m
}

func raftdMessages(batch record.Value) []*wire.Message {
	var messages []*wire.Message
	for _, f := range batch.Get("messages").Fields {
		// A message has a term and one body.
		if len(f.Fields) != 2 {
			continue
		}
		if m := raftdMessage(f.Fields[1].Name, f.Fields[1].Value); m != nil {
			m.Term = f.Get("term").Int
			messages = append(messages, m)
		}
	}
	return messages
}

func raftdMessage(name string, v record.Value) *wire.Message {
	n := func(field string) int64 { return v.Get(field).Int }
	switch name {
	case "request_vote":
		return &wire.Message{Kind: wire.Vote, Has: hasPosition, Index: n("last_index"), LogTerm: n("last_term")}
	case "pre_vote":
		return &wire.Message{Kind: wire.PreVote, Has: hasPosition, Index: n("last_index"), LogTerm: n("last_term")}
	case "vote_reply":
		return &wire.Message{Kind: wire.VoteReply, Has: hasOutcome, OK: n("granted") == 1}
	case "pre_vote_reply":
		return &wire.Message{Kind: wire.PreVoteReply, Has: hasOutcome, OK: n("granted") == 1}
	case "append":
		m := &wire.Message{
			Kind: wire.Append, Has: wholeAppend, Index: n("prev_index"), LogTerm: n("prev_term"), Commit: n("commit"),
		}
		for _, f := range v.Get("entries").Fields {
			e := wire.Entry{
				Has: wire.HasTerm | wire.HasDigest, Term: f.Get("term").Int, Digest: typedDigest(f.Get("kind"), f.Get("data")),
				Command: new(f.Get("data")),
			}
			if f.Get("kind").Int == int64(raftdef.EntryConfiguration) {
				e.Configuration, e.Members = true, raftdMembers(f.Get("data"))
			}
			m.Entries = append(m.Entries, e)
		}
		return m
	case "append_reply":
		if n("success") == 1 {
			return &wire.Message{Kind: wire.AppendReply, Has: hasOutcome | wire.HasIndex, OK: true, Index: n("match")}
		}
		return &wire.Message{
			Kind: wire.AppendReply, Has: hasOutcome | wire.HasIndex | wire.HasLastIndex,
			Index: n("prev_index"), LastIndex: n("hint_index"),
		}
	case "install":
		return &wire.Message{
			Kind: wire.Snapshot, Has: hasPosition, Index: n("index"), LogTerm: n("term"),
			Partial: n("offset")+int64(len(v.Get("data").Text)) < n("size"), Members: raftdMembers(v.Get("configuration")),
		}
	case "install_reply":
		return &wire.Message{Kind: wire.SnapshotReply, Has: hasOutcome | wire.HasIndex, OK: n("done") == 1, Index: n("index")}
	case "timeout_now":
		return &wire.Message{Kind: wire.TimeoutNow, Has: wire.HasTerm}
	}
	return nil
}

func raftdMembers(encoded record.Value) *wire.Members {
	c, err := raftdef.DecodeConfiguration([]byte(encoded.Text))
	if err != nil || !c.Known() {
		return nil
	}
	return wire.MembersOf(&c)
}

func (m *Mapper) hashicorpMessage(link Link, r *record.Record) *wire.Message {
	if !r.Reply {
		request := m.hashicorpRequest(r.Method, r.Body)
		m.calls.request(link, r, request)
		return request
	}
	request := m.calls.answer(link, r)
	if request == nil || r.Body.Kind == record.Null {
		return nil
	}
	reply := &wire.Message{
		Kind: request.Kind + 1, Has: hasOutcome, Term: r.Body.Get("Term").Int, Request: request,
		OK: r.Body.Get("Success").Int == 1 || r.Body.Get("Granted").Int == 1,
	}
	// LastLog is read before the entries are appended, so it is current only in a rejection.
	if reply.Kind == wire.AppendReply && !reply.OK {
		reply.Has, reply.LastIndex = reply.Has|wire.HasLastIndex, r.Body.Get("LastLog").Int
		reply.Mismatch = r.Body.Get("NoRetryBackoff").Int == 1
	}
	return reply
}

func (m *Mapper) hashicorpRequest(method string, v record.Value) *wire.Message {
	request := &wire.Message{
		Has: hasPosition, Term: v.Get("Term").Int, Index: v.Get("LastLogIndex").Int, LogTerm: v.Get("LastLogTerm").Int,
	}
	switch method {
	case "RequestVote":
		request.Kind = wire.Vote
	case "RequestPreVote":
		request.Kind = wire.PreVote
	case "InstallSnapshot":
		request.Kind, request.Members = wire.Snapshot, m.hashicorpMembers(v.Get("Configuration"))
	case "AppendEntries":
		request.Kind, request.Has, request.Commit = wire.Append, wholeAppend, v.Get("LeaderCommitIndex").Int
		request.Index, request.LogTerm = v.Get("PrevLogEntry").Int, v.Get("PrevLogTerm").Int
		for _, e := range v.Get("Entries").Fields {
			request.Entries = append(request.Entries, m.hashicorpEntry(e.Value))
		}
		if request.Index == 0 && request.Commit == 0 && len(request.Entries) == 0 {
			request.Kind, request.Has = wire.Heartbeat, wire.HasTerm
		}
	default:
		// TimeoutNow has no term.
		return nil
	}
	return request
}

func (m *Mapper) hashicorpEntry(v record.Value) wire.Entry {
	const addPeer, removePeer, configuration = 2, 3, 5
	logType := v.Get("Type")
	e := wire.Entry{
		Has: wholeEntry, Index: v.Get("Index").Int, Term: v.Get("Term").Int, Digest: typedDigest(logType, v.Get("Data")),
		Command:       new(v.Get("Data")),
		Configuration: logType.Int == addPeer || logType.Int == removePeer || logType.Int == configuration,
	}
	if logType.Int == configuration {
		e.Members = m.hashicorpMembers(v.Get("Data"))
	}
	return e
}

// hashicorpMembers returns the voters of a configuration, or nil if one of them is not a known node.
func (m *Mapper) hashicorpMembers(configuration record.Value) *wire.Members {
	const voter = 0
	var members wire.Members
	for _, server := range configuration.Get("Servers").Fields {
		if server.Get("Suffrage").Int != voter {
			continue
		}
		id := m.node(server.Get("Address").Text)
		if id == raftdef.None {
			return nil
		}
		members.Voters = append(members.Voters, id)
	}
	if len(members.Voters) == 0 {
		return nil
	}
	return &members
}
