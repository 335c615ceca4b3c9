package script

import (
	"bytes"
	"fmt"
	"regexp"
	"unicode"

	"go.yaml.in/yaml/v4"

	"raftsim/internal/util/yamlfile"
)

// This file turns a YAML document into nodes of our own, and refuses what the language has no use for: anchors,
// aliases, merge keys and tags.

var scenarioFormat = yamlfile.Format{Name: "scenario", Refuses: func(c rune) bool {
	return unicode.IsControl(c) || c == '\u2028' || c == '\u2029' || c == '\ufeff'
}}

// bareComparison finds `commits: >= 1`, in which YAML takes the > for the start of a block.
var bareComparison = regexp.MustCompile(`:\s+((?:>=?|<=?|==|!=)\s*[0-9]+)\s*(?:#.*)?$`)

// parse reads the document, or reports why it cannot and returns nil. It also reports errors that it can skip, such as
// a duplicate key, and then returns the rest.
func parse(src []byte, r *reports) *node {
	if len(bytes.TrimSpace(src)) == 0 {
		r.at(Position{1, 1}, "the file is empty; %s", needs)
		return nil
	}
	file, err := scenarioFormat.Parse(src)
	r.lines = file.Lines
	if err != nil {
		r.syntax(err)
		return nil
	}
	if file.Root == nil {
		r.at(Position{1, 1}, "the file contains only comments; %s", needs)
		return nil
	}
	return r.convert(file.Root, "")
}

// syntax reports why a file cannot be parsed.
func (r *reports) syntax(err *yamlfile.Error) {
	what := err.What
	if err.Syntax && err.Line <= len(r.lines) {
		if m := bareComparison.FindStringSubmatch(r.lines[err.Line-1]); m != nil {
			what = fmt.Sprintf(`YAML: a comparison must be quoted: "%s"`, m[1])
		}
	}
	r.at(Position{err.Line, err.Column}, "%s", what)
}

// convert makes nodes of our own of the library's.
func (r *reports) convert(n *yaml.Node, name string) *node {
	out := &node{pos: Position{n.Line, n.Column}, name: name}
	switch {
	case n.Kind == yaml.AliasNode:
		r.at(out.pos, "alias %s: anchors and aliases are not supported; write the value out", quote("*"+n.Value))
		return out
	case n.Anchor != "":
		r.at(out.pos, "anchor %s: anchors and aliases are not supported; write the value out", quote("&"+n.Anchor))
	case n.Style&yaml.TaggedStyle != 0:
		r.at(out.pos, "tag %s: tags are not supported; remove it", quote(n.Tag))
	}
	switch n.Kind {
	case yaml.SequenceNode:
		out.kind = list
		for _, item := range n.Content {
			out.items = append(out.items, r.convert(item, name))
		}
	case yaml.MappingNode:
		out.kind = mapping
		r.convertPairs(n, out)
	default:
		out.kind = scalar
		out.text = n.Value
		out.quoted = n.Style&(yaml.DoubleQuotedStyle|yaml.SingleQuotedStyle|yaml.LiteralStyle|yaml.FoldedStyle) != 0
		switch n.Tag {
		case "!!null":
			out.is = null
		case "!!bool":
			out.is = boolean
		case "!!int", "!!float":
			out.is = number
		}
	}
	return out
}

func (r *reports) convertPairs(n *yaml.Node, out *node) {
	seen := make(map[string]Position, len(n.Content)/2)
	for i := 0; i+1 < len(n.Content); i += 2 {
		k, v := n.Content[i], n.Content[i+1]
		pos := Position{k.Line, k.Column}
		switch {
		case k.Kind != yaml.ScalarNode:
			r.at(pos, "a key must be a word, not a list, a mapping or an alias")
			continue
		case k.Tag == "!!merge":
			r.at(pos, "merge keys are not supported; write the values out")
			continue
		case k.Anchor != "" || k.Style&yaml.TaggedStyle != 0:
			r.at(pos, "key %s: anchors and tags are not supported; write the key alone", quote(k.Value))
			continue
		}
		value := r.convert(v, k.Value)
		if first, twice := seen[k.Value]; twice {
			r.at(pos, "%s is given twice, first at %d:%d", quote(k.Value), first.Line, first.Column)
			continue
		}
		seen[k.Value] = pos
		out.pairs = append(out.pairs, pair{k.Value, pos, value})
	}
}
