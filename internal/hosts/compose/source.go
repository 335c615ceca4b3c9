package compose

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"raftsim/internal/model/script"
)

// source is a compose file as written. The library's model has no positions, so errors look them up here.
type source struct {
	path string
	text []byte
	root *yaml.Node
}

func readSource(path string) (source, error) {
	info, err := os.Stat(path)
	if err != nil {
		return source{}, err
	}
	if !info.Mode().IsRegular() || info.Size() > maxFileSize {
		return source{}, fmt.Errorf("%s is not a compose file: expected a regular file of at most %d KiB",
			path, maxFileSize>>10)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return source{}, err
	}
	return parseSource(path, bytes.TrimPrefix(script.UTF8(text), []byte("\ufeff")))
}

func parseSource(path string, text []byte) (source, error) {
	s := source{path: path, text: text}
	root, err := parseYAML(text)
	var syntax *yaml.LoadError
	switch line, column := s.noBreakSpace(); {
	case line > 0:
		return s, script.Errors{s.errorAt(line, column, "YAML: a no-break space, as copied from a page; type a space")}
	case errors.As(err, &syntax):
		return s, script.Errors{s.errorAt(syntax.Mark.Line, syntax.Mark.Column, "YAML: "+syntax.Message)}
	case err != nil:
		return s, fmt.Errorf("%s: YAML: %w", path, err)
	case root == nil || root.Kind != yaml.MappingNode:
		return s, fmt.Errorf("%s is not a compose file: expected a mapping with the key services", path)
	}
	s.root = root
	if isServerFile(root) {
		return s, fmt.Errorf("%s looks like a server file; pass it to --server", path)
	}
	return s, nil
}

// parseYAML returns the root of the first document, or nil if there is none.
func parseYAML(text []byte) (root *yaml.Node, err error) {
	defer func() {
		if cause := recover(); cause != nil { // the library panics on some malformed input
			err = fmt.Errorf("%v", cause)
		}
	}()
	var document yaml.Node
	if err := yaml.Unmarshal(text, &document); err != nil || len(document.Content) == 0 {
		return nil, err
	}
	return document.Content[0], nil
}

// IsFile reports whether the text is a compose file rather than a server file.
func IsFile(text []byte) bool {
	root, err := parseYAML(script.UTF8(text))
	if err != nil || root == nil {
		return false
	}
	return !isServerFile(root) && hasAny(root, "services", "include")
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

// noBreakSpace returns the position of the first no-break space in an indentation, or zeros.
func (s *source) noBreakSpace() (line, column int) {
	for i, text := range bytes.Split(s.text, []byte("\n")) {
		if before, _, found := bytes.Cut(text, []byte("\u00a0")); found && len(bytes.Trim(before, " -")) == 0 {
			return i + 1, utf8.RuneCount(before) + 1
		}
	}
	return 0, 0
}

func (s *source) errorAt(line, column int, what string) *script.Error {
	e := &script.Error{File: s.path, Line: line, Column: column, What: what}
	if lines := strings.Split(string(s.text), "\n"); line >= 1 && line <= len(lines) {
		e.Text = strings.ToValidUTF8(strings.TrimSuffix(lines[line-1], "\r"), "?")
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
