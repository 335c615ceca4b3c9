package mapping

import (
	"slices"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
)

// namedMessages maps a record of an unknown implementation, which holds one message or lists of them.
func (m *Mapper) namedMessages(link *Link, r *record.Record) []*wire.Message {
	r = m.untagged(r)
	all := m.flatten(r.Body)
	if r.Body.Kind == record.List {
		all = append(all, field{value: r.Body})
	}
	// Beside a previous entry, a list of objects with terms holds entries, whatever its name.
	lacks := func(r role) bool { return all.find(m.names[r], isInteger) == nil }
	if lacks(term) && slices.ContainsFunc(all, m.mayBeBatch) && lacks(prevLogIndex) && lacks(prevLogTerm) {
		all = slices.Clone(all) // the elements reuse the scratch space
		if messages, ok := m.batch(link, r, all); ok {
			return messages
		}
	}
	if message := m.namedMessage(link, r, all); message != nil {
		return []*wire.Message{message}
	}
	return nil
}

func (m *Mapper) mayBeBatch(f field) bool {
	return f.value.Kind == record.List && len(f.value.Fields) > 0 && !slices.Contains(m.names[entries], f.key)
}

// batch maps the elements of an envelope's lists. It returns false if no list starts with an object that has a term.
func (m *Mapper) batch(link *Link, r *record.Record, envelope fields) (messages []*wire.Message, ok bool) {
	for _, list := range envelope {
		if !m.mayBeBatch(list) || m.flatten(open(list.value.Fields[0].Value)).find(m.names[term], isInteger) == nil {
			continue
		}
		ok = true
		for _, element := range list.value.Fields {
			part := *r
			part.Body = open(element.Value)
			all := m.flatten(part.Body)
			if all.find(m.names[group], isGroup) == nil {
				if f := envelope.find(m.names[group], isGroup); f != nil {
					all = append(all, *f)
				}
			}
			if message := m.namedMessage(link, &part, all); message != nil {
				messages = append(messages, message)
			}
		}
	}
	return messages, ok
}

// untagged turns a list of one object and some scalars, such as ["RequestVote", {...}], into that object. The scalar
// that names the message, or else the first, becomes the method. It returns any other record as it is.
func (m *Mapper) untagged(r *record.Record) *record.Record {
	if r.Body.Kind != record.List {
		return r
	}
	part, objects, tag := *r, 0, ""
	for _, element := range r.Body.Fields {
		switch {
		case element.Kind == record.Object:
			part.Body, objects = element.Value, objects+1
		case element.Kind == record.List:
			return r
		case isScalar(element.Value) && (tag == "" || m.kindOfName(scalarText(element.Value)) != 0):
			tag = scalarText(element.Value)
		}
	}
	if objects != 1 || tag == "" {
		return r
	}
	if m.kindOfName(tag) != 0 || m.kindOfName(r.Method) == 0 {
		part.Method = tag
	}
	return &part
}
