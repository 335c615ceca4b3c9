package mapping

import (
	"encoding/hex"
	"strings"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
)

// groupValue returns the value that names a group. An object with one field, such as {id: ...}, stands for that field.
func groupValue(v record.Value) record.Value {
	if v.Kind == record.Object && len(v.Fields) == 1 {
		return v.Fields[0].Value
	}
	return v
}

func isGroup(v record.Value) bool {
	v = groupValue(v)
	return v.Kind == record.Int || v.Text != ""
}

// groupIn returns the group that the fields name, or "".
func (m *Mapper) groupIn(all fields) string {
	f := all.find(m.names[group], isGroup)
	if f == nil {
		return ""
	}
	return groupName(groupValue(f.value))
}

// groupName formats the value that names a group. Bytes that are not printable ASCII are written in hexadecimal.
func groupName(v record.Value) string {
	name := scalarText(v)
	if strings.ContainsFunc(name, func(r rune) bool { return r < ' ' || r > '~' }) {
		return hex.EncodeToString([]byte(name))
	}
	return strings.Clone(name)
}

// assignGroup sets a message's group to the name in its own fields. A reply without one takes that of the requests in
// flight, unless replies of its kind do name their group: the name has then been omitted as a zero value.
func (m *Mapper) assignGroup(message *wire.Message, name string, link Link, r *record.Record) {
	k := &m.seen.kinds[message.Kind]
	message.Group, k.namesGroup = name, k.namesGroup || name != ""
	if name == "" && message.Kind.IsReply() {
		var mixed bool
		message.Group, mixed = m.calls.group(link, r)
		message.GroupAmbiguous = mixed && !k.namesGroup
	}
}

// inheritGroup puts the messages that name no group of their own into the group of their envelope.
func (m *Mapper) inheritGroup(messages []*wire.Message, envelope fields) {
	name := m.groupIn(envelope)
	for _, message := range messages {
		if message.Group == "" {
			message.Group = name
		}
	}
}
