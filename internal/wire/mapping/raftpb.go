package mapping

import (
	"encoding/base64"
	"slices"
	"strings"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
)

// This file finds etcd's raftpb.Message, and raft-rs's eraftpb.Message, inside the records of another protocol. The two
// have the same field numbers and meanings.

// raftpbField describes a field by its number, its name in [etcdMessage], and its other folded name.
type raftpbField struct {
	number, name, alias string
	kind                record.Kind
	fields              []raftpbField
}

var raftpbMessage = []raftpbField{
	{"1", "type", "msgtype", record.Int, nil},
	{"2", "to", "", record.Int, nil},
	{"3", "from", "", record.Int, nil},
	{"4", "term", "", record.Int, nil},
	{"5", "logTerm", "", record.Int, nil},
	{"6", "index", "", record.Int, nil},
	{"7", "entries", "", record.List, []raftpbField{
		{"1", "Type", "entrytype", record.Int, nil}, {"2", "Term", "", record.Int, nil},
		{"3", "Index", "", record.Int, nil}, {"4", "Data", "", record.Text, nil},
	}},
	{"8", "commit", "", record.Int, nil},
	{"9", "snapshot", "", record.Object, []raftpbField{{"2", "metadata", "", record.Object, []raftpbField{
		{"2", "index", "", record.Int, nil}, {"3", "term", "", record.Int, nil},
	}}}},
	{"10", "reject", "", record.Int, nil},
	{"11", "rejectHint", "", record.Int, nil},
}

// raftpbEnum returns the number of a message type or an entry type, in either library's spelling, or -1.
func raftpbEnum(key string) int64 {
	switch key {
	case "entrynormal":
		return 0
	case "entryconfchange":
		return 1
	case "entryconfchangev2":
		return 2
	case "msgapp", "msgappend":
		return 3
	case "msgappresp", "msgappendresponse":
		return 4
	case "msgvote", "msgrequestvote":
		return 5
	case "msgvoteresp", "msgrequestvoteresponse":
		return 6
	case "msgsnap", "msgsnapshot":
		return 7
	case "msgheartbeat":
		return 8
	case "msgheartbeatresp", "msgheartbeatresponse":
		return 9
	case "msgtimeoutnow":
		return 14
	case "msgprevote", "msgrequestprevote":
		return 17
	case "msgprevoteresp", "msgrequestprevoteresponse":
		return 18
	}
	return -1
}

// canonical converts an object, with named or numbered fields, to the form that [etcdMessage] reads. It fails if a
// field has the wrong type.
func (m *Mapper) canonical(v record.Value, table []raftpbField) (record.Value, bool) {
	if v.Kind == record.Text {
		var err error
		if v, err = record.ParseProtobuf(v.Text); err != nil {
			return v, false
		}
	}
	out := record.Value{Kind: record.Object, Fields: make([]record.Field, len(table))}
	for i := range table {
		out.Fields[i].Name = table[i].name
	}
	for _, f := range v.Fields {
		key := m.fold(f.Name)
		i := slices.IndexFunc(table, func(t raftpbField) bool {
			return key == t.number || strings.EqualFold(key, t.name) || key == t.alias && key != ""
		})
		if i >= 0 && f.Kind != record.Null && !m.convert(&out.Fields[i].Value, f.Value, &table[i], key == table[i].number) {
			return v, false
		}
	}
	return out, v.Kind == record.Object
}

func (m *Mapper) convert(to *record.Value, v record.Value, t *raftpbField, numbered bool) (ok bool) {
	switch {
	case t.kind == record.Int && v.Kind == record.Text && !numbered:
		if *to = record.Number(v.Text); to.Kind != record.Int {
			*to = record.Integer(raftpbEnum(m.fold(v.Text)))
		}
		return true
	case t.kind == record.Int:
		*to = v
		return v.Kind == record.Int || v.Kind == record.Bool
	case t.kind == record.Text:
		*to = v
		return !numbered || v.Kind == record.Text
	case t.kind == record.Object:
		*to, ok = m.canonical(v, t.fields)
		return ok
	}
	elements := v.Fields
	if numbered {
		elements = []record.Field{{Value: v}}
	}
	for _, element := range elements {
		entry, ok := m.canonical(element.Value, t.fields)
		if !ok {
			return false
		}
		to.Fields = append(to.Fields, record.Field{Value: entry})
	}
	return true
}

// raftpbSearch collects the messages in one record.
type raftpbSearch struct {
	mapper *Mapper
	// undescribed is set if no schema says which bytes are messages. Any four small integers would then pass for a
	// message that omits its zeros, so only the encoding that writes every field counts.
	undescribed bool
	// found is also set by the types that are not checked, such as proposals.
	found    bool
	messages []*wire.Message
}

// maxEnvelopes bounds the nesting of a message within a record.
const maxEnvelopes = 6

// raftpbMessages returns the messages in a record, and whether it is an envelope of such messages.
func (m *Mapper) raftpbMessages(link Link, r *record.Record) ([]*wire.Message, bool) {
	if m.seen.protocol != "" && !m.seen.raftpb {
		return nil, false
	}
	s := raftpbSearch{mapper: m, undescribed: r.Undescribed}
	s.visit(m.reassemble(link, r), 0)
	if m.seen.raftpb = m.seen.raftpb || len(s.messages) > 0; m.seen.raftpb {
		for _, message := range s.messages {
			m.seen.kinds[message.Kind].label = r.Method
		}
	}
	return s.messages, s.found
}

func (s *raftpbSearch) visit(v record.Value, depth int) {
	switch {
	case depth > maxEnvelopes:
	case v.Kind == record.Text:
		s.visitBytes(v.Text, depth)
	case v.Kind == record.Object && s.mapper.hasRaftpbNames(v):
		if message, ok := s.mapper.canonical(v, raftpbMessage); ok {
			s.add(message)
		}
	default:
		first := len(s.messages)
		for _, f := range v.Fields {
			s.visit(f.Value, depth+1)
		}
		if v.Kind == record.Object && len(s.messages) > first {
			s.mapper.inheritGroup(s.messages[first:], s.mapper.flatten(v))
		}
	}
}

// hasRaftpbNames reports whether an object has the fields of the two libraries. Imitations of them, whose fields may
// mean something else, lack the hint.
func (m *Mapper) hasRaftpbNames(v record.Value) bool {
	n := 0
	for _, f := range v.Fields {
		switch m.fold(f.Name) {
		case "type", "msgtype", "term", "logterm", "index", "commit", "reject", "rejecthint":
			n++
		}
	}
	return n == 7
}

// visitBytes looks for one encoded message, or for several that each follow a 4-byte little-endian length.
func (s *raftpbSearch) visitBytes(data string, depth int) {
	if strings.HasPrefix(data, "C") { // base64 of the type's tag, as Go encodes a byte slice in JSON
		// determinism: an encoding is never modified
		if plain, err := base64.StdEncoding.DecodeString(data); err == nil {
			data = string(plain)
		}
	}
	if message, ok := s.parse(data); ok {
		s.add(message)
		return
	}
	var batch []record.Value
	rest := data
	for len(rest) > 4 && record.LittleEndian(rest[:4]) <= uint64(len(rest)-4) {
		end := 4 + int(record.LittleEndian(rest[:4]))
		message, ok := s.parse(rest[4:end])
		if !ok {
			break
		}
		batch, rest = append(batch, message), rest[end:]
	}
	switch {
	case rest == "":
		for _, message := range batch {
			s.add(message)
		}
	case s.undescribed:
		if envelope, err := record.ParseProtobuf(data); err == nil {
			s.visit(envelope, depth+1)
		}
	}
}

func (s *raftpbSearch) parse(data string) (record.Value, bool) {
	const typeTag, maxType = "\x08", 31
	if !strings.HasPrefix(data, typeTag) {
		return record.Value{}, false
	}
	v, ok := s.mapper.canonical(record.String(data), raftpbMessage)
	to, from := v.Get("to").Int, v.Get("from").Int
	complete := v.Get("reject").Kind != record.Null && v.Get("rejectHint").Kind != record.Null
	return v, ok && uint64(v.Get("type").Int) <= maxType && to != 0 && from != 0 && (complete || !s.undescribed)
}

func (s *raftpbSearch) add(v record.Value) {
	s.found = true
	if message := etcdMessage(v); message != nil {
		message.Replica = uint64(v.Get("from").Int)
		s.messages = append(s.messages, message)
	}
}
