package compose

import (
	"fmt"
	"os"
	"slices"
	"strconv"

	"go.yaml.in/yaml/v4"

	"raftsim/internal/model/script"
	"raftsim/internal/util/yamlfile"
)

// source is a compose file as written. The library's model has no positions, so errors look them up here.
type source struct {
	path  string
	text  []byte
	lines []string
	root  *yaml.Node
}

var fileFormat = yamlfile.Format{Name: "compose file", Stream: true, Spaces: yamlfile.NotAsIndentation}

func readSource(path string) (source, error) {
	info, err := os.Stat(path)
	if err != nil {
		return source{}, err
	}
	if !info.Mode().IsRegular() || info.Size() > yamlfile.MaxSize {
		return source{}, fmt.Errorf("%s is not a compose file: expected a regular file of at most %d MiB",
			path, yamlfile.MaxSize>>20)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return source{}, err
	}
	return parseSource(path, text)
}

func parseSource(path string, text []byte) (source, error) {
	file, err := fileFormat.Parse(text)
	s := source{path: path, text: file.Text, lines: file.Lines, root: file.Root}
	switch {
	case err != nil:
		return s, script.Errors{s.errorAt(err.Line, err.Column, err.What)}
	case s.root == nil || s.root.Kind != yaml.MappingNode:
		return s, fmt.Errorf("%s is not a compose file: expected a mapping with the key services", path)
	case isServerFile(s.root):
		return s, fmt.Errorf("%s looks like a server file; pass it to --server", path)
	}
	return s, nil
}

// rootOf returns the root of the first document, or nil if the text has none or is not YAML.
func rootOf(text []byte) *yaml.Node {
	file, err := yamlfile.Format{Stream: true}.Parse(text)
	if err != nil {
		return nil
	}
	return file.Root
}

// IsFile reports whether the text is a compose file rather than a server file.
func IsFile(text []byte) bool {
	root := rootOf(text)
	return root != nil && !isServerFile(root) && hasAny(root, "services", "include")
}

// isServerFile reports whether a document says what its nodes run. Both formats have the keys name and services.
func isServerFile(root *yaml.Node) bool {
	return hasAny(root, "command", "image", "nodes", "peer", "client")
}

func hasAny(root *yaml.Node, names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		key, _ := child(root, name)
		return key != nil
	})
}

func (s *source) errorAt(line, column int, what string) *script.Error {
	e := &script.Error{File: s.path, Line: line, Column: column, What: what}
	if line >= 1 && line <= len(s.lines) {
		e.Text = s.lines[line-1]
	}
	return e
}

// child returns an entry of a mapping, or an element of a list as both key and value. It follows aliases and merges.
func child(n *yaml.Node, name string) (key, value *yaml.Node) {
	return childWithin(n, name, 16)
}

func childWithin(n *yaml.Node, name string, depth int) (key, value *yaml.Node) {
	switch {
	case depth == 0:
		return nil, nil
	case n.Kind == yaml.AliasNode:
		return childWithin(n.Alias, name, depth-1)
	case n.Kind == yaml.SequenceNode:
		if i, err := strconv.Atoi(name); err == nil && i >= 0 && i < len(n.Content) {
			return n.Content[i], n.Content[i]
		}
		return nil, nil
	case n.Kind != yaml.MappingNode:
		return nil, nil
	}
	var merged *yaml.Node
	for pair := range slices.Chunk(n.Content, 2) {
		if pair[0].Value == name {
			return pair[0], pair[1]
		}
		if pair[0].Value == "<<" {
			merged = pair[1]
		}
	}
	if merged != nil && merged.Kind == yaml.SequenceNode && len(merged.Content) > 0 {
		merged = merged.Content[0]
	}
	if merged == nil {
		return nil, nil
	}
	return childWithin(merged, name, depth-1)
}

// errorf returns an error at a key, such as services, node1, devices. If no file has the whole path, the position is
// that of its longest prefix.
func (p *Project) errorf(path []string, format string, args ...any) *script.Error {
	return p.errorIn(p.allSources(), path, fmt.Sprintf(format, args...))
}

func (p *Project) errorIn(sources []source, path []string, what string) *script.Error {
	best, longest := &script.Error{File: p.Path(), What: what}, 1
	for i := range sources {
		s := &sources[i]
		n := s.root
		for depth, name := range path {
			var key *yaml.Node
			if key, n = child(n, name); key == nil {
				break
			}
			if depth+1 >= longest {
				best, longest = s.errorAt(key.Line, key.Column, what), depth+1
			}
		}
	}
	return best
}

// pathAt returns the keys that lead to a position in a document.
func pathAt(n *yaml.Node, line, column int) []string {
	reached := func(n *yaml.Node) bool { return n.Line < line || n.Line == line && n.Column <= column }
	var path []string
	for {
		var name string
		var next *yaml.Node
		for i, c := range n.Content {
			switch {
			case !reached(c):
			case n.Kind == yaml.SequenceNode:
				name, next = strconv.Itoa(i), c
			case i%2 == 0:
				name, next = c.Value, n.Content[i+1]
			}
		}
		if next == nil {
			return path
		}
		path, n = append(path, name), next
	}
}
