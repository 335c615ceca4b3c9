package compose

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/schema"
	"go.yaml.in/yaml/v4"

	"raftsim/internal/model/script"
)

// shape is the part of a JSON schema that says which keys a mapping may have.
type shape struct {
	Ref         string            `json:"$ref"`
	Definitions map[string]*shape `json:"$defs"`
	AllOf       []*shape          `json:"allOf"`
	OneOf       []*shape          `json:"oneOf"`
	Items       *shape            `json:"items"`
	Properties  map[string]*shape `json:"properties"`
	Patterns    map[string]*shape `json:"patternProperties"`
	Additional  any               `json:"additionalProperties"`
	Unevaluated any               `json:"unevaluatedProperties"`
}

// unknownKeys returns an error for each key that the Compose specification lacks, or nil. The library refuses such a
// key too, but gives neither its position nor a correction.
func (p *Project) unknownKeys() error {
	var root shape
	if err := json.Unmarshal([]byte(schema.Schema), &root); err != nil {
		return fmt.Errorf("reading the Compose schema: %w", err)
	}
	c := speller{definitions: root.Definitions, seen: map[*yaml.Node]bool{}}
	for _, s := range p.allSources() {
		c.source = &s
		c.check(c.source.root, []*shape{&root})
	}
	if len(c.errors) == 0 {
		return nil
	}
	return c.errors
}

type speller struct {
	definitions map[string]*shape
	source      *source
	// seen makes aliases cheap and cycles finite.
	seen   map[*yaml.Node]bool
	errors script.Errors
}

// expand returns the shapes together with all that they refer to.
func (c *speller) expand(shapes []*shape) (all []*shape) {
	for _, s := range shapes {
		if s != nil {
			target := c.definitions[strings.TrimPrefix(s.Ref, "#/$defs/")]
			all = slices.Concat(all, []*shape{s}, c.expand(slices.Concat(s.AllOf, s.OneOf, []*shape{target})))
		}
	}
	return all
}

func (c *speller) check(n *yaml.Node, shapes []*shape) {
	if len(shapes) == 0 || c.seen[n] {
		return
	}
	c.seen[n] = true
	switch n.Kind {
	case yaml.AliasNode:
		c.check(n.Alias, shapes)
	case yaml.SequenceNode:
		var items []*shape
		for _, s := range c.expand(shapes) {
			if s.Items != nil {
				items = append(items, s.Items)
			}
		}
		for _, item := range n.Content {
			c.check(item, items)
		}
	case yaml.MappingNode:
		for pair := range slices.Chunk(n.Content, 2) {
			c.checkEntry(pair[0], pair[1], shapes)
		}
	}
}

func (c *speller) checkEntry(key, value *yaml.Node, shapes []*shape) {
	switch {
	case key.Kind != yaml.ScalarNode, strings.HasPrefix(key.Value, "x-"): // an anchor is checked where it is used
		return
	case key.Value == "<<" && value.Kind == yaml.SequenceNode:
		for _, merged := range value.Content {
			c.check(merged, shapes)
		}
		return
	case key.Value == "<<":
		c.check(value, shapes)
		return
	}
	var matching []*shape
	var known []string
	closed := false
	for _, s := range c.expand(shapes) {
		// determinism: the keys are sorted below
		known = slices.AppendSeq(known, maps.Keys(s.Properties))
		closed = closed || s.Additional == false || s.Unevaluated == false
		if property := s.Properties[key.Value]; property != nil {
			matching = append(matching, property)
		}
		for _, pattern := range slices.Sorted(maps.Keys(s.Patterns)) {
			if matches, err := regexp.MatchString(pattern, key.Value); matches || err != nil {
				matching = append(matching, s.Patterns[pattern])
			}
		}
	}
	if len(matching) > 0 || !closed || len(known) == 0 {
		c.check(value, matching)
		return
	}
	what := fmt.Sprintf("unknown key %q", key.Value)
	slices.Sort(known)
	if near := script.Nearest(key.Value, known); near != "" {
		what += fmt.Sprintf("; did you mean %q?", near)
	}
	c.errors = append(c.errors, c.source.errorAt(key.Line, key.Column, what))
}
