package mapping

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/wire/record"
)

// Some transports cut a large raftpb.Message into the records of one call. If such an append were missed, its
// acknowledgement would look like a violation.

// Bounds on the unfinished messages, and on the size of one.
const maxFragments, maxFragmentSize = 64, 16 << 20

// fragment is the start of a message whose call has yet to send the rest.
type fragment struct {
	conn, call uint64
	data       string
}

// payload returns the longest bytes among a record's own fields, or nil.
func payload(body record.Value) (longest *record.Field) {
	for i, f := range body.Fields {
		if f.Kind == record.Text && f.Text != "" && (longest == nil || len(f.Text) > len(longest.Text)) {
			longest = &body.Fields[i]
		}
	}
	return longest
}

// reassemble returns a record's body with the earlier parts of its message, or a Null value if more parts must follow.
func (m *Mapper) reassemble(link Link, r *record.Record) record.Value {
	if !m.seen.raftpb || r.Reply || r.Protocol != record.GRPC || payload(r.Body) == nil {
		return r.Body
	}
	body := r.Body
	i := slices.IndexFunc(m.fragments, func(f fragment) bool { return f.conn == link.Conn && f.call == r.Call })
	if i >= 0 {
		body.Fields = slices.Clone(body.Fields)
		part := payload(body)
		part.Text = m.fragments[i].data + part.Text
		m.fragments = slices.Delete(m.fragments, i, i+1)
	}
	const startOfAppend, startOfSnapshot = "\x08\x03\x10", "\x08\x07\x10"
	data := payload(body).Text
	if !strings.HasPrefix(data, startOfAppend) && !strings.HasPrefix(data, startOfSnapshot) {
		return body
	}
	// A cut between two entries leaves a valid message. It shows only if the sender always writes the later fields.
	v, err := record.ParseProtobuf(data)
	hasLast := v.Get("11").Kind != record.Null
	if err == nil && (hasLast || !m.writesZeros) {
		m.writesZeros = hasLast
		return body
	}
	if len(m.fragments) == maxFragments || len(data) > maxFragmentSize {
		m.failure = fmt.Errorf("cannot put together the parts of a message of %s", r.Method)
	}
	m.fragments = append(m.fragments, fragment{link.Conn, r.Call, data})
	return record.Value{}
}
