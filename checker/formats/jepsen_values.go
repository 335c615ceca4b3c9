package formats

import (
	"slices"
	"strconv"
	"strings"

	"raftsim/checker/formats/edn"
)

// canonical returns EDN text that is equal for equal values: map entries and set elements are sorted. If floats is
// set, 1.0 differs from 1, as it does in Clojure but not in JSON.
func canonical(v *edn.Value, floats bool) string {
	var parts []string
	for i := range v.Items {
		part := canonical(&v.Items[i], floats)
		if v.Kind == edn.Map && i%2 == 1 {
			parts[i/2] += " " + part
		} else {
			parts = append(parts, part)
		}
	}
	switch v.Kind {
	case edn.Sequence:
		return "[" + strings.Join(parts, " ") + "]"
	case edn.Set:
		slices.Sort(parts)
		return "#{" + strings.Join(parts, " ") + "}"
	case edn.Map:
		slices.Sort(parts)
		return "{" + strings.Join(parts, ", ") + "}"
	case edn.Number:
		return canonicalNumber(v, floats)
	}
	return string(v.Append(nil))
}

func canonicalNumber(v *edn.Value, floats bool) string {
	text := strings.TrimPrefix(v.Text, "+")
	if strings.ContainsAny(text, ".eE") {
		if f, err := strconv.ParseFloat(text, 64); err == nil {
			return strconv.FormatFloat(f, 'g', -1, 64)
		}
	} else if v.Float && floats {
		return text + ".0"
	}
	return text
}

// dataType is the type of the object under each key.
type dataType uint8

const (
	registers dataType = iota
	// texts are strings that start empty and grow by concatenation, as in porcupine's key-value model.
	texts
	lists
	mutexes
)

// codec maps EDN values to the checker's strings, in which "" means absent and append is concatenation.
type codec struct {
	data   dataType
	floats bool
}

const (
	// mistyped precedes a value that is not a string among texts, or not a list among lists. UTF-8 has no such byte.
	mistyped = "\xff"
	// locked is the value of a mutex that is held.
	locked = "locked"
)

func (c codec) encode(v *edn.Value) string {
	switch {
	case v.Kind == edn.Nil:
		return ""
	case c.data == texts && v.Kind == edn.String:
		return v.Text
	case c.data == lists && v.Kind == edn.Sequence:
		var out []byte
		for i := range v.Items {
			out = append(out, c.element(&v.Items[i])...)
		}
		return string(out)
	case c.data == texts || c.data == lists:
		return mistyped + canonical(v, c.floats)
	}
	return canonical(v, c.floats)
}

// element encodes the argument of an append.
func (c codec) element(v *edn.Value) string {
	if c.data == lists {
		return canonical(v, c.floats) + " "
	}
	return c.encode(v)
}

// format returns an encoded value as EDN.
func (c codec) format(value string) string {
	switch {
	case strings.HasPrefix(value, mistyped):
		return value[len(mistyped):]
	case c.data == texts:
		return strconv.Quote(value)
	case c.data == lists:
		return "[" + strings.TrimSuffix(value, " ") + "]"
	case value == "" && c.data == mutexes:
		return "unlocked"
	case value == "":
		return "nil"
	}
	return value
}

// parse encodes an initial value that the user gave as EDN. Shells remove quotes, so a bare word is a string, unless
// the history has a keyword or symbol of that name.
func (c codec) parse(text string, occurs func(value string) bool) string {
	if text == "" || c.data == mutexes {
		return text
	}
	v, err := edn.NewReader(text).Form()
	switch {
	case c.data == texts && v.Kind != edn.String:
		return text
	case err == nil && v.Kind != edn.Symbol:
		return c.encode(&v)
	case occurs(text):
		return text
	case occurs(":" + text):
		return ":" + text
	}
	return c.encode(&edn.Value{Kind: edn.String, Text: text})
}
