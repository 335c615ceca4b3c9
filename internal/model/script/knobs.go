package script

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"raftsim/raft/raftdef"
)

// Knob sets one of the knobs that a server file or a variant declares, for a whole run.
type Knob struct {
	Name string
	// Node is the node that gets the value, or [raftdef.None] for every node without a value of its own.
	Node  raftdef.NodeID
	Value string
}

// Knobs holds at most one value for each name and node. It may be shared, and is not modified.
type Knobs []Knob

const (
	knobNamePattern = `^[a-z_]+$`
	// defaultKnobs is the text of an empty [Knobs].
	defaultKnobs = "default"
	// KnobsSuffix precedes the knobs in the name of a generated scenario, as in "fuzz:knobs=batch=1".
	KnobsSuffix = ":knobs="
)

var knobName = regexp.MustCompile(knobNamePattern)

// IsKnobName reports whether a knob may have a name, which is also its placeholder.
func IsKnobName(name string) bool { return knobName.MatchString(name) }

// Value returns a node's value of a knob, and reports whether it is set.
func (all Knobs) Value(name string, id raftdef.NodeID) (value string, set bool) {
	for _, k := range all {
		if k.Name == name && k.Node == id {
			return k.Value, true
		}
		if k.Name == name && k.Node == raftdef.None {
			value, set = k.Value, true
		}
	}
	return value, set
}

// String returns NAME=VALUE, or NODE.NAME=VALUE. The value is escaped as in a URL.
func (k Knob) String() string {
	text := k.Name + "=" + url.QueryEscape(k.Value)
	if k.Node != raftdef.None {
		text = k.Node.String() + "." + text
	}
	return text
}

// String returns the form that [ParseKnobs] reads, such as "batch=1,n2.segment=4096".
func (all Knobs) String() string {
	if len(all) == 0 {
		return defaultKnobs
	}
	var parts []string
	for _, k := range all {
		parts = append(parts, k.String())
	}
	return strings.Join(parts, ",")
}

// ParseKnobs reads the result of [Knobs.String].
func ParseKnobs(text string) (all Knobs, _ error) {
	if text == defaultKnobs {
		return nil, nil
	}
	for part := range strings.SplitSeq(text, ",") {
		key, escaped, ok := strings.Cut(part, "=")
		value, err := url.QueryUnescape(escaped)
		k := Knob{Name: key, Value: value}
		if node, name, found := strings.Cut(key, "."); found && ok {
			k.Name = name
			k.Node, ok = nodeNumber(node)
		}
		if !ok || err != nil || !IsKnobName(k.Name) {
			return nil, fmt.Errorf("%q sets no knob; write NAME=VALUE, n2.NAME=VALUE or %s", part, defaultKnobs)
		}
		if all.has(k) {
			return nil, fmt.Errorf("the knob %s is given twice", key)
		}
		all = append(all, k)
	}
	return all, nil
}

func (all Knobs) has(k Knob) bool {
	return slices.ContainsFunc(all, func(other Knob) bool { return other.Name == k.Name && other.Node == k.Node })
}

// knobs reads the section, which may be nil. Only a run can check it against the declaration.
func (r *reader) knobs(n *node) {
	if n == nil || n.kind == 0 {
		return
	}
	if len(n.pairs) == 0 {
		r.on(n, "want knobs of the server file with their values, as in {batch: 1, segment: {n2: 4096}}")
	}
	for _, p := range n.pairs {
		if !IsKnobName(p.key) {
			r.at(p.pos, "%s is not the name of a knob; use lowercase letters and underscores", quote(p.key))
		}
		if len(p.value.pairs) == 0 {
			r.knob(Knob{Name: p.key}, p.value)
		}
		for i, of := range p.value.pairs {
			id, named := nodeNumber(of.key)
			if !named {
				id = r.roster.Services[of.key]
			}
			if of.key != "all" && !r.knows(id) {
				r.at(of.pos, "%s is neither all nor a node; the cluster has %s", quote(of.key), r.size())
				continue
			}
			if id != raftdef.None {
				p.value.pairs[i].key = id.String() // for [Rewrite]
			}
			r.knob(Knob{Name: p.key, Node: id}, of.value)
		}
	}
}

func (r *reader) knob(k Knob, value *node) {
	if r.to.Knobs.has(k) {
		r.on(value, "%v already has a value of %s", k.Node, quote(k.Name))
	}
	k.Value, _ = r.scalar(value, "one of the knob's values")
	r.to.Knobs = append(r.to.Knobs, k)
}

// lines returns the keys of the section.
func (all Knobs) lines() (lines []string) {
	for i, k := range all {
		if slices.ContainsFunc(all[:i], func(earlier Knob) bool { return earlier.Name == k.Name }) {
			continue
		}
		var values []string
		for _, other := range all[i:] {
			if other.Name == k.Name && other.Node == raftdef.None {
				values = append(values, "all: "+word(other.Value))
			} else if other.Name == k.Name {
				values = append(values, other.Node.String()+": "+word(other.Value))
			}
		}
		value := "{" + strings.Join(values, ", ") + "}"
		if len(values) == 1 && k.Node == raftdef.None {
			value = word(k.Value)
		}
		lines = append(lines, word(k.Name)+": "+value)
	}
	return lines
}
