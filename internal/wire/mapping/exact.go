package mapping

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
)

// This file maps the records of a decoder that declares itself exact. No name is guessed and no numbering is learned,
// so a record that departs from the format is an error.

// exactType is a value of the type key. Its messages need the fields in required, and may have those in optional.
type exactType struct {
	kind               wire.Kind
	required, optional []string
}

// otherEntries is the type of a message that brings a node log entries, but is not one of Raft's.
const otherEntries = "OtherEntries"

func newExactType(kind wire.Kind, required, optional string) exactType {
	return exactType{kind, strings.Fields(required), strings.Fields(optional + " type group replica_id")}
}

var exactTypes = map[string]exactType{
	"RequestVote":          newExactType(wire.Vote, "term last_log_index last_log_term", ""),
	"RequestVoteReply":     newExactType(wire.VoteReply, "vote_granted", "term"),
	"PreVote":              newExactType(wire.PreVote, "term", "last_log_index last_log_term"),
	"PreVoteReply":         newExactType(wire.PreVoteReply, "vote_granted", "term"),
	"AppendEntries":        newExactType(wire.Append, "term prev_log_index prev_log_term leader_commit entries", ""),
	"AppendEntriesReply":   newExactType(wire.AppendReply, "success", "term match_index prev_log_index last_log_index"),
	"Heartbeat":            newExactType(wire.Heartbeat, "term", "leader_commit"),
	"HeartbeatReply":       newExactType(wire.HeartbeatReply, "", "term"),
	"InstallSnapshot":      newExactType(wire.Snapshot, "term last_included_index", "last_included_term done"),
	"InstallSnapshotReply": newExactType(wire.SnapshotReply, "", "term success"),
	"TimeoutNow":           newExactType(wire.TimeoutNow, "term", ""),
	otherEntries:           newExactType(0, "", ""),
}

func (m *Mapper) exactMessage(link Link, r *record.Record) (*wire.Message, error) {
	name := r.Body.Get("type").Text
	t, ok := exactTypes[name]
	if !ok {
		return nil, fmt.Errorf("the decoder returned the unknown type %q; return None for traffic that is not Raft's", name)
	}
	message := &wire.Message{Kind: t.kind}
	if err := m.readExact(t, message, r.Body); err != nil {
		return nil, fmt.Errorf("the decoder's %s %w", name, err)
	}
	if len(m.names[group]) == 0 {
		message.Group = ""
	}
	switch {
	case name == otherEntries:
		m.markSideFed(link.To)
		return nil, nil
	case r.OneWay:
	case !t.kind.IsReply():
		m.calls.request(link, r, message)
	default:
		m.pairExact(link, r, message)
	}
	m.seen.exact = true
	return message, nil
}

func (m *Mapper) pairExact(link Link, r *record.Record, reply *wire.Message) {
	m.assignGroup(reply, reply.Group, link, r)
	if request := m.calls.answer(link, r); request != nil && request.Kind+1 == reply.Kind {
		// The request shows what was acknowledged, whatever the reply claims.
		reply.Request, reply.Index, reply.Has = request, 0, reply.Has&^wire.HasIndex
	}
}

// readExact fills in a message. A key whose value is None is absent.
func (m *Mapper) readExact(t exactType, message *wire.Message, body record.Value) error {
	for _, key := range t.required {
		if body.Get(key).Kind == record.Null {
			return fmt.Errorf("has no %s", key)
		}
	}
	for i := range body.Fields {
		f := &body.Fields[i]
		if !slices.Contains(t.required, f.Name) && !slices.Contains(t.optional, f.Name) {
			known := slices.Concat(t.required, t.optional)
			return fmt.Errorf("has the unknown key %q; the keys are %s", f.Name, strings.Join(known, ", "))
		}
		if f.Kind == record.Null {
			continue
		}
		if err := readExactField(message, f, body); err != nil {
			return err
		}
		for i := 0; f.Name == "entries" && i < len(f.Fields); i++ {
			if err := m.readExactEntry(&message.Entries[i], f.Fields[i].Value); err != nil {
				return err
			}
		}
	}
	return nil
}

func readExactField(m *wire.Message, f *record.Field, body record.Value) error {
	want := record.Int
	switch f.Name {
	case "type":
		want = record.Text
	case "group":
		if m.Group = groupName(f.Value); f.Kind != record.Int {
			want = record.Text
		}
	case "replica_id":
		m.Replica = uint64(f.Int)
	case "term":
		m.Term, m.Has = f.Int, m.Has|wire.HasTerm
	case "last_log_term", "prev_log_term", "last_included_term":
		m.LogTerm, m.Has = f.Int, m.Has|wire.HasLogTerm
	case "leader_commit":
		m.Commit, m.Has = f.Int, m.Has|wire.HasCommit
	case "vote_granted", "success":
		m.OK, m.Has, want = f.Int == 1, m.Has|wire.HasOK, record.Bool
	case "done":
		m.Partial, want = f.Int == 0, record.Bool
	case "entries":
		m.Has, m.Entries, want = m.Has|wire.HasEntries, make([]wire.Entry, len(f.Fields)), record.List
	default:
		readExactIndex(m, f, body)
	}
	if f.Kind != want {
		return fmt.Errorf("has a value of the wrong type for %s: %s", f.Name, f.Format())
	}
	return nil
}

// readExactIndex reads the index of a request. Of a reply's indexes, it keeps those that go with the outcome.
func readExactIndex(m *wire.Message, f *record.Field, body record.Value) {
	switch {
	case m.Kind == wire.AppendReply && (f.Name == "match_index") != (body.Get("success").Int == 1):
	case m.Kind == wire.AppendReply && f.Name == "last_log_index":
		m.LastIndex, m.Has = f.Int, m.Has|wire.HasLastIndex
	default:
		m.Index, m.Has = f.Int, m.Has|wire.HasIndex
	}
}

func (m *Mapper) readExactEntry(e *wire.Entry, v record.Value) error {
	for i := range v.Fields {
		switch f := &v.Fields[i]; {
		case f.Name == "term" && f.Kind == record.Int:
			e.Term, e.Has = f.Int, e.Has|wire.HasTerm
		case f.Name == "membership" && f.Kind == record.Bool:
			e.Configuration = e.Configuration || f.Int == 1
		case f.Name == "voters" && f.Kind == record.Null:
		case f.Name == "voters" && f.Kind == record.List && len(f.Fields) > 0:
			voters, err := m.exactVoters(f.Fields)
			if err != nil {
				return err
			}
			e.Configuration, e.Members = true, &wire.Members{Voters: voters}
		case f.Name != "command":
			return fmt.Errorf("has an entry with %s: %s; the keys are term, command, the boolean membership, and "+
				"voters, a list that is not empty", f.Name, f.Format())
		case f.Kind != record.Null:
			e.Digest, e.Command, e.Has = digest(f.Value), &f.Value, e.Has|wire.HasDigest
		}
	}
	if !e.Has.All(wire.HasTerm) {
		return fmt.Errorf("has an entry without a term: %s", v.Format())
	}
	return nil
}

// exactVoters returns the nodes that a list names, sorted.
func (m *Mapper) exactVoters(names []record.Field) ([]raftdef.NodeID, error) {
	voters := make([]raftdef.NodeID, len(names))
	for i, name := range names {
		if voters[i] = m.node(name.Text); name.Kind != record.Text || voters[i] == raftdef.None {
			return nil, fmt.Errorf("has an entry with the voter %s, which is not a node's name or address", name.Format())
		}
	}
	slices.Sort(voters)
	return slices.Compact(voters), nil
}
