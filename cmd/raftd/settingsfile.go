package main

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/cobra"
	"go.yaml.in/yaml/v4"

	"raftsim/internal/util/yamlfile"
)

var settingsFormat = yamlfile.Format{Name: "settings file", Refuses: unicode.IsControl}

// readSettings gives flags the values of a file, but for those that are given already.
func readSettings(cmd *cobra.Command, path string, given map[string]bool) []error {
	root, err := parseSettings(path)
	if err != nil {
		return []error{err}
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

// parseSettings returns the document of a settings file, or nil if it has none.
func parseSettings(path string) (*yaml.Node, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("cannot read the settings: %w", err)
	}
	text, err := yamlfile.ReadAll(f)
	if err := errors.Join(err, f.Close()); err != nil {
		return nil, fmt.Errorf("cannot read the settings: %w", err)
	}
	file, invalid := settingsFormat.Parse(text)
	if invalid != nil {
		return nil, fmt.Errorf("%s:%w", path, invalid)
	}
	return file.Root, nil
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
