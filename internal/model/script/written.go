package script

import (
	"slices"
	"strings"
)

// Key is one key that a scenario file has. A [Scenario] does not tell such a key from a default.
type Key struct {
	// Path leads to the key without the indexes of lists and without repeats, as in "timeline.timeouts.heartbeat".
	Path string
	// Line is 0 for a key that a [Setting] has set.
	Line int
	// Value is the key's value if that is a single word, or else "".
	Value string
}

// Written returns the keys of a file that [ReadWith] accepts with the same settings, in the order of the file.
func Written(src []byte, settings []Setting) []Key {
	root := parse(src, &reports{})
	if root == nil || slices.ContainsFunc(settings, func(s Setting) bool { return s.apply(root) != nil }) {
		return nil
	}
	return root.keys(nil, "")
}

func (n *node) keys(keys []Key, prefix string) []Key {
	for _, item := range n.items {
		if item.kind == scalar && prefix == "expect." { // the word audit alone
			keys = append(keys, Key{Path: prefix + item.text, Line: item.pos.Line})
		}
		keys = item.keys(keys, prefix)
	}
	for _, p := range n.pairs {
		key := Key{Path: strings.Replace(prefix+p.key, "timeline.timeline", "timeline", 1), Value: p.value.text}
		if p.value.pos.Line != 0 {
			key.Line = p.pos.Line
		}
		keys = p.value.keys(append(keys, key), key.Path+".")
	}
	return keys
}
