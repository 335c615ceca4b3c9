package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"go.yaml.in/yaml/v4"
	"go.yaml.in/yaml/v4/plugin/loaderlimits"
	encoding "golang.org/x/text/encoding/unicode"
)

const (
	// mostSettings bounds a file of settings, in bytes.
	mostSettings = 1 << 20
	// deepestSettings is how far its values may be nested: a mapping in a mapping.
	deepestSettings = 8
)

// readSettings gives flags the values of a file, but for those that are given already.
func readSettings(cmd *cobra.Command, path string, given map[string]bool) []error {
	text, err := readText(path)
	if err != nil {
		return []error{err}
	}
	root, err := onlyDocument(text)
	if err != nil {
		return []error{fmt.Errorf("%s: %w", path, err)}
	}
	if root == nil {
		return nil // it says nothing
	}
	if root.Kind != yaml.MappingNode {
		return []error{fmt.Errorf("%s: want lines such as data: /var/lib/raftd", path)}
	}
	var errs []error
	known, seen := allSettings(cmd.Root()), make(map[string]bool)
	for k := 0; k+1 < len(root.Content); k += 2 {
		key, value := root.Content[k], root.Content[k+1]
		name := key.Value
		fail := func(err error) {
			errs = append(errs, fmt.Errorf("%s:%d:%d: %s: %w", path, value.Line, value.Column, name, err))
		}
		if !slices.Contains(known, name) {
			errs = append(errs,
				fmt.Errorf("%s:%d:%d: unknown setting %q%s", path, key.Line, key.Column, name, suggestion(name, known)))
			continue
		}
		if seen[name] {
			fail(errors.New("duplicate setting"))
			continue
		}
		seen[name] = true
		text, err := plainValue(value)
		if err != nil {
			fail(err)
			continue
		}
		f := cmd.Flags().Lookup(name)
		if f == nil || given[name] {
			continue
		}
		if err := cmd.Flags().Set(name, text); err != nil {
			fail(wrong(f, err))
		}
	}
	return errs
}

// readText reads a file as people save it: in UTF-8, or with a mark that says otherwise.
func readText(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("cannot read the settings: %w", err)
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, mostSettings+1))
	switch {
	case err != nil:
		return nil, fmt.Errorf("cannot read the settings: %w", err)
	case len(text) > mostSettings:
		return nil, fmt.Errorf("%s: too large for a settings file (more than %d bytes)", path, mostSettings)
	}
	if bytes.HasPrefix(text, []byte("\xff\xfe")) || bytes.HasPrefix(text, []byte("\xfe\xff")) {
		if text, err = encoding.UTF16(encoding.LittleEndian, encoding.ExpectBOM).NewDecoder().Bytes(text); err != nil {
			return nil, fmt.Errorf("%s: invalid UTF-16: %w", path, err)
		}
	}
	text = bytes.TrimPrefix(text, []byte("\ufeff"))
	for line, rest := 1, text; len(rest) > 0; {
		c, n := utf8.DecodeRune(rest)
		switch {
		case c == utf8.RuneError && n == 1:
			return nil, fmt.Errorf("%s:%d: byte 0x%02x is not UTF-8: save the file as text", path, line, rest[0])
		case unicode.IsControl(c) && !strings.ContainsRune("\t\r\n", c):
			return nil, fmt.Errorf("%s:%d: control character 0x%02x: remove it", path, line, c)
		case c == '\n':
			line++
		}
		rest = rest[n:]
	}
	return text, nil
}

// onlyDocument is what a file holds, nil for nothing.
func onlyDocument(text []byte) (root *yaml.Node, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("the YAML parser failed: %v", cause)
		}
	}()
	loader, err := yaml.NewLoader(bytes.NewReader(text), yaml.WithPlugin(loaderlimits.New(loaderlimits.DepthFunc(
		func(depth int, _ *yaml.DepthContext) error {
			if depth > deepestSettings {
				return errors.New("values are nested too deep")
			}
			return nil
		}))))
	if err != nil {
		return nil, err
	}
	var doc, second yaml.Node
	if err := loader.Load(&doc); err == io.EOF {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	if err := loader.Load(&second); err == nil {
		return nil, fmt.Errorf("line %d: a second YAML document starts here; only one is allowed", second.Line)
	} else if err != io.EOF {
		return nil, err
	}
	if len(doc.Content) != 1 {
		return nil, nil
	}
	return doc.Content[0], nil
}

// plainValue is a value as the command line would have it: a list is joined by commas, and so is a mapping, as name=value.
func plainValue(n *yaml.Node) (string, error) {
	var parts []string
	switch n.Kind {
	case yaml.ScalarNode:
		return plainWord(n)
	case yaml.SequenceNode:
		for _, e := range n.Content {
			if e.Kind != yaml.ScalarNode {
				return "", errors.New("want a list of scalars")
			}
			word, err := plainWord(e)
			if err != nil {
				return "", err
			}
			parts = append(parts, word)
		}
	case yaml.MappingNode:
		for k := 0; k+1 < len(n.Content); k += 2 {
			if n.Content[k].Kind != yaml.ScalarNode || n.Content[k+1].Kind != yaml.ScalarNode {
				return "", errors.New("want a mapping of names to scalars")
			}
			name, err1 := plainWord(n.Content[k])
			word, err2 := plainWord(n.Content[k+1])
			if err := errors.Join(err1, err2); err != nil {
				return "", err
			}
			parts = append(parts, name+"="+word)
		}
	default:
		return "", errors.New("want a scalar, a list or a mapping")
	}
	return strings.Join(parts, ","), nil
}

// plainWord is a word as it is written. What YAML would make something else of is refused.
func plainWord(n *yaml.Node) (string, error) {
	switch {
	case n.Anchor != "" || n.Style&yaml.TaggedStyle != 0:
		return "", errors.New("YAML anchors and tags are not supported: write the plain value")
	case n.Tag == "!!null" && n.Value != "":
		return "", fmt.Errorf("%s is not a value: set one, or remove the line", n.Value)
	}
	return n.Value, nil
}
