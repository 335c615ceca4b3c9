package maelstrom

import (
	"bytes"
	"encoding/json"
	"slices"
	"strconv"

	"raftsim/raft/raftdef"
)

// This file is a fast path for compact JSON: no white space between tokens, and no escapes in names and short strings.
// It gives the same results as encoding/json, to which it leaves all other input.

// readEnvelope parses a line of output. The body may alias the line.
func readEnvelope(line []byte) (envelope, error) {
	var m envelope
	if json.Valid(line) && members(line, []field{{"src", &m.Src}, {"dest", &m.Dest}, {"body", &m.Body}}) {
		return m, nil
	}
	return unmarshal[envelope](line)
}

// readAnswer parses a reply body, which must be valid JSON.
func readAnswer(body []byte) (answer, error) {
	var a answer
	var ignored json.RawMessage
	if members(body, []field{
		{"type", &a.Type}, {"in_reply_to", &a.To}, {"value", &a.Value}, {"code", &a.Code},
		{"text", &ignored}, {"msg_id", &ignored},
	}) {
		return a, nil
	}
	return unmarshal[answer](body)
}

// readState parses a state report, which must be valid JSON.
func readState(body []byte) (stateReport, error) {
	var s stateReport
	if members(body, []field{
		{"type", &s.Type}, {"role", &s.Role}, {"term", &s.Term}, {"vote", &s.Vote}, {"leader", &s.Leader},
		{"commit", &s.Commit}, {"applied", &s.Applied}, {"compacted", &s.Compacted},
		{"after", &s.After}, {"after_term", &s.AfterTerm}, {"log", &s.Log},
	}) {
		return s, nil
	}
	return unmarshal[stateReport](body)
}

func readEntry(entry []byte) (e reportedEntry, ok bool) {
	ok = members(entry, []field{{"term", &e.Term}, {"data", &e.Data}})
	e.Data = bytes.Clone(e.Data) // the entry outlives the message
	return e, ok
}

// field is where the value of a member goes: a pointer to it.
type field struct {
	name string
	to   any
}

// fill reads a value into where a pointer leads. It returns false if the value is not plain.
func fill(to any, value []byte) (ok bool) {
	var n uint64
	switch f := to.(type) {
	case *string:
		*f, ok = plainText(value)
	case *json.RawMessage:
		*f, ok = value, true
	case *raftdef.Term:
		n, ok = number(value)
		*f = raftdef.Term(n)
	case *raftdef.Index:
		n, ok = number(value)
		*f = raftdef.Index(n)
	case **raftdef.Index:
		*f = new(raftdef.Index)
		ok = fill(*f, value)
	case **uint64:
		n, ok = number(value)
		*f = &n
	case **[]reportedEntry:
		if *f != nil || value[0] != '[' {
			return false
		}
		*f = &[]reportedEntry{}
		ok = elements(value, func(entry []byte) bool {
			e, ok := readEntry(entry)
			**f = append(**f, e)
			return ok
		})
	}
	return ok
}

func unmarshal[T any](text []byte) (T, error) {
	var v T
	err := json.Unmarshal(text, &v)
	return v, err
}

// members parses a valid JSON object into fields. It reports whether every member is compact and has a field.
func members(object []byte, fields []field) bool {
	if object[0] != '{' {
		return false
	}
	for at := 1; object[at] == '"'; at++ {
		name := object[at+1 : stringEnd(object, at)-1]
		at += len(name) + 2
		if object[at] != ':' {
			return false
		}
		end := valueEnd(object, at+1)
		value := object[at+1 : end]
		k := slices.IndexFunc(fields, func(f field) bool { return f.name == string(name) })
		if k < 0 || value[0] <= ' ' || value[len(value)-1] <= ' ' || !fill(fields[k].to, value) {
			return false
		}
		if at = end; object[at] == '}' {
			return true
		}
	}
	return false
}

// elements hands out the values of a list, until one is not taken. It returns whether all were.
func elements(list []byte, take func(value []byte) bool) bool {
	if list[1] == ']' {
		return true
	}
	for at := 0; list[at] != ']'; {
		end := valueEnd(list, at+1)
		value := list[at+1 : end]
		if value[0] <= ' ' || value[len(value)-1] <= ' ' || !take(value) {
			return false
		}
		at = end
	}
	return true
}

// valueEnd returns where a value ends that begins at a place, with the white space behind it.
func valueEnd(object []byte, at int) int {
	for depth := 0; ; at++ {
		switch object[at] {
		case '"':
			at = stringEnd(object, at) - 1
		case '{', '[':
			depth++
		case '}', ']':
			if depth == 0 {
				return at
			}
			depth--
		case ',':
			if depth == 0 {
				return at
			}
		}
	}
}

// stringEnd returns where a string ends that begins at a place.
func stringEnd(object []byte, at int) int {
	for at++; object[at] != '"'; at++ {
		if object[at] == '\\' {
			at++
		}
	}
	return at + 1
}

// plainText reads a string without escapes, of ASCII.
func plainText(value []byte) (string, bool) {
	if value[0] != '"' {
		return "", false
	}
	text := value[1 : len(value)-1]
	for _, c := range text {
		if c == '\\' || c >= 0x80 {
			return "", false
		}
	}
	return string(text), true
}

func number(value []byte) (uint64, bool) {
	n, err := strconv.ParseUint(string(value), 10, 64)
	return n, err == nil
}
