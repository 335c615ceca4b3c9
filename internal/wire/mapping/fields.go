package mapping

import (
	"encoding/base64"
	"slices"
	"strings"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
)

// field is a field of a message, or of an object inside it.
type field struct {
	// name is spelled as on the wire, and key is its folded form.
	name, key string
	// parent is the name of the enclosing object, and depth the number of those.
	parent string
	depth  int
	value  record.Value
	// lifted is set for the two numbers of a nested position, and for an object whose numbers have been lifted.
	lifted bool
}

// fields is a flattened message, ordered by depth.
type fields []field

const (
	// maxNesting allows for an envelope, a body, and a struct inside that.
	maxNesting = 3
	// maxFields is far more than a Raft message has. It bounds the work for other messages.
	maxFields = 256
	// maxCached bounds the caches that are keyed by names from the wire.
	maxCached = 1024
)

// flatten lists the fields of a message and of its envelopes. It does not enter lists or log entries.
func (m *Mapper) flatten(body record.Value) fields {
	all := m.scratch[:0]
	add := func(object record.Value, parent string, depth int) {
		for _, f := range object.Fields[:min(len(object.Fields), max(maxFields-len(all), 0))] {
			key := m.fold(f.Name)
			all = append(all, field{name: f.Name, key: key, parent: parent, depth: depth, value: open(f.Value)})
		}
	}
	if body.Kind == record.Object {
		add(body, "", 0)
	}
	for i := 0; i < len(all); i++ {
		f := all[i]
		// JSON-RPC puts the argument in a list.
		if f.key == "params" && f.value.Kind == record.List && len(f.value.Fields) == 1 {
			f.value = f.value.Fields[0].Value
		}
		if f.value.Kind != record.Object || slices.Contains(m.names[entries], f.key) {
			continue
		}
		if index, term, ok := m.position(f); ok {
			all[i].lifted, all = true, append(all, index, term)
			if len(m.options.Fields) > 0 { // wire.fields may name the index without its path
				index.key = "index"
				all = append(all, index)
			}
			continue
		}
		if term, ok := m.ballot(f); ok {
			all[i].lifted, all = true, append(all, term)
		}
		if f.depth < maxNesting {
			add(f.value, f.name, f.depth+1)
		}
	}
	m.scratch = m.withSelected(all)
	return m.scratch
}

func (m *Mapper) fold(name string) string {
	key, ok := m.folded[name]
	if !ok {
		if key = fold(name); len(m.folded) < maxCached && len(name) < maxCached {
			m.folded[strings.Clone(name)] = strings.Clone(key)
		}
	}
	return key
}

// open decodes text that holds JSON, plain or in base64 as Go encodes a byte slice.
func open(v record.Value) record.Value {
	if v.Kind != record.Text || v.Text == "" {
		return v
	}
	var data []byte
	switch {
	case v.Text[0] == '{' || v.Text[0] == '[':
		data = []byte(v.Text)
	case strings.HasPrefix(v.Text, "eyJ"):
		var err error
		// determinism: an encoding is never modified
		if data, err = base64.StdEncoding.DecodeString(v.Text); err != nil {
			return v
		}
	default:
		return v
	}
	if inner, err := record.ParseJSON(data); err == nil {
		return inner
	}
	return v
}

// find returns the field with the most preferred name and a suitable value, or nil. If two objects at one depth
// disagree about it, the field is unknown.
func (all fields) find(names []string, suits func(record.Value) bool) *field {
	for _, name := range names {
		var found *field
		for i := range all {
			switch f := &all[i]; {
			case f.key != name || !suits(f.value):
			case found == nil:
				found = f
			case f.depth == found.depth && digest(f.value) != digest(found.value):
				return nil
			}
		}
		if found != nil {
			return found
		}
	}
	return nil
}

// integer reads a number. Protobuf's JSON form quotes 64-bit integers.
func integer(v record.Value) (int64, bool) {
	if v.Kind == record.Text {
		v = record.Number(v.Text)
	}
	return v.Int, v.Kind == record.Int
}

func isInteger(v record.Value) bool {
	_, ok := integer(v)
	return ok
}

func isBool(v record.Value) bool   { return v.Kind == record.Bool }
func isScalar(v record.Value) bool { return v.Kind == record.Int || v.Kind == record.Text }
func isList(v record.Value) bool   { return v.Kind == record.List || v.Kind == record.Null }

// truth reads a boolean in any of its usual forms.
func truth(v record.Value) (value, ok bool) {
	if v.Kind != record.Text {
		return v.Int == 1, v.Kind == record.Bool || v.Kind == record.Int && (v.Int == 0 || v.Int == 1)
	}
	switch strings.ToLower(v.Text) {
	case "true", "yes":
		return true, true
	case "false", "no":
		return false, true
	}
	return false, false
}

func isTruth(v record.Value) bool {
	_, ok := truth(v)
	return ok
}

// digest hashes a value. Re-encoding does not change it: the order of an object's fields does not count, and neither
// do fields with zero values.
func digest(v record.Value) uint64 {
	const multiplier = 0x9e3779b97f4a7c15
	mix := func(a, b uint64) uint64 {
		h := (a*multiplier ^ b) * multiplier
		return h ^ h>>29
	}
	var h uint64
	switch v.Kind {
	case record.Bool, record.Int:
		h = mix(0, uint64(v.Int))
	case record.Text:
		if v.Text != "" {
			h = wire.Digest([]byte(v.Text))
		}
	case record.List:
		for _, element := range v.Fields {
			h = mix(h+1, digest(element.Value))
		}
	case record.Object:
		for _, f := range v.Fields {
			if inner := digest(f.Value); inner != 0 {
				h += mix(wire.Digest([]byte(f.Name)), inner)
			}
		}
	}
	return h
}
