package script

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/google/jsonschema-go/jsonschema"
)

// valueSchema lets a row describe its value without importing the library, which no run may use.
type valueSchema = jsonschema.Schema

// property is a key of a mapping, in the order in which editors show them.
type property struct {
	key    string
	about  string
	schema *jsonschema.Schema
}

// object is a mapping of these keys and no others.
func object(about string, properties ...property) *jsonschema.Schema {
	s := &jsonschema.Schema{
		Type: "object", Description: about,
		Properties:           map[string]*jsonschema.Schema{},
		AdditionalProperties: &jsonschema.Schema{Not: &jsonschema.Schema{}},
	}
	add(s, properties...)
	return s
}

func add(s *jsonschema.Schema, properties ...property) {
	for _, p := range properties {
		p.schema.Description = p.about
		s.Properties[p.key] = p.schema
		s.PropertyOrder = append(s.PropertyOrder, p.key)
	}
}

// someOf is a mapping with at least one of these keys.
func someOf(properties ...property) *jsonschema.Schema {
	s := object("", properties...)
	s.MinProperties = new(1)
	return s
}

// showAfter makes editors and the manual show a key after a related one.
func showAfter(s *jsonschema.Schema, key, related string) {
	others := slices.DeleteFunc(s.PropertyOrder, func(k string) bool { return k == key })
	s.PropertyOrder = slices.Insert(others, slices.Index(others, related)+1, key)
}

// wordSchema and patternSchema are [oneWord] and [matching] for a row, which builds its schema on demand.
func wordSchema(words ...string) func() *jsonschema.Schema {
	return func() *jsonschema.Schema { return oneWord(words...) }
}

func patternSchema(pattern string) func() *jsonschema.Schema {
	return func() *jsonschema.Schema { return matching(pattern) }
}

func aSelector() *jsonschema.Schema { return ref("selector") }

func matching(pattern string) *jsonschema.Schema {
	return &jsonschema.Schema{Type: "string", Pattern: pattern}
}

func whole(low, high int) *jsonschema.Schema {
	l, h := float64(low), float64(high)
	return &jsonschema.Schema{Type: "integer", Minimum: &l, Maximum: &h}
}

func oneWord(words ...string) *jsonschema.Schema {
	s := &jsonschema.Schema{Type: "string"}
	for _, w := range words {
		s.Enum = append(s.Enum, w)
	}
	return s
}

func listOf(item *jsonschema.Schema, least int) *jsonschema.Schema {
	return &jsonschema.Schema{Type: "array", Items: item, MinItems: &least}
}

// oneOrMore is one of the words, or a list of several.
func oneOrMore(words []string) *jsonschema.Schema {
	some := listOf(oneWord(words...), 1)
	some.UniqueItems = true
	return &jsonschema.Schema{AnyOf: []*jsonschema.Schema{some, oneWord(words...)}}
}

func ref(name string) *jsonschema.Schema { return &jsonschema.Schema{Ref: "#/$defs/" + name} }

func aTime() *jsonschema.Schema    { return matching(`^` + timePattern + `$`) }
func aWindow() *jsonschema.Schema  { return matching(`^` + timePattern + `\.\.` + timePattern + `$`) }
func times() *jsonschema.Schema    { return matching(`^` + timePattern + `(\.\.` + timePattern + `)?$`) }
func percents() *jsonschema.Schema { return matching(percentPattern) }

func anyOf(forms ...*jsonschema.Schema) *jsonschema.Schema { return &jsonschema.Schema{AnyOf: forms} }

func yes() *jsonschema.Schema { return &jsonschema.Schema{Type: "boolean"} }

// with gives a default.
func with(s *jsonschema.Schema, value any) *jsonschema.Schema {
	raw, err := json.Marshal(value)
	if err != nil {
		panic(fmt.Sprintf("script: the default %v is not JSON: %v", value, err))
	}
	s.Default = raw
	return s
}

// having requires one of several keys.
func having(keys ...string) []*jsonschema.Schema {
	var all []*jsonschema.Schema
	for _, k := range keys {
		all = append(all, &jsonschema.Schema{Required: []string{k}})
	}
	return all
}

// needing says that a key goes only along with one of others.
func needing(keys ...string) *jsonschema.Schema { return &jsonschema.Schema{AnyOf: having(keys...)} }

func knobsProperty() property {
	scalars := []string{"string", "number", "boolean"}
	byNode := &jsonschema.Schema{
		Types: append(scalars, "object"), MinProperties: new(1), AdditionalProperties: &jsonschema.Schema{Types: scalars},
	}
	return property{
		"knobs", "Values for the knobs of the subject, for all nodes or by node: {batch: 1, segment: {n2: 4096}}.",
		&jsonschema.Schema{
			Type: "object", MinProperties: new(1), PropertyNames: matching(knobNamePattern), AdditionalProperties: byNode,
		},
	}
}
