package compose

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/model/script"
)

// The user has not written the server file, so messages refer to the compose files instead.

// Parse parses the latest server file. Its positions refer to the compose file with the returned name, which is the one
// with x-raftsim if there is one.
func (p *Project) Parse(text []byte) (file *serverfile.File, name string, err error) {
	name = p.errorIn(p.sources, []string{extensionKey}, "").File
	var relocate func(n *yaml.Node, path []string)
	relocate = func(n *yaml.Node, path []string) {
		at := p.errorIn(p.sources, p.origin(path), "")
		n.Line, n.Column = max(at.Line, 1), at.Column // line 0 would mean that the key is absent
		for i, c := range n.Content {
			step := strconv.Itoa(i)
			if n.Kind == yaml.MappingNode {
				step = n.Content[i-i%2].Value
			}
			relocate(c, append(slices.Clip(path), step))
		}
	}
	file, err = serverfile.ParseDerived(p.Path(), text, func(root *yaml.Node) { relocate(root, nil) })
	return file, name, err
}

// relocate moves the positions of an error from the latest server file to the compose files.
func (p *Project) relocate(err error, text []byte) error {
	var errs script.Errors
	root := rootOf(text)
	if !errors.As(err, &errs) || root == nil {
		return err
	}
	var moved script.Errors
	for _, e := range errs {
		m := p.errorf(p.origin(pathAt(root, e.Line, e.Column)), "%s", e.What)
		if !slices.ContainsFunc(moved, func(other *script.Error) bool { return *other == *m }) {
			moved = append(moved, m)
		}
	}
	return moved
}

// origin returns the path in the compose files from which a path of the server file was derived.
func (p *Project) origin(path []string) []string {
	if has(p.extension, path) {
		return append([]string{extensionKey}, path...)
	}
	service, rest := p.origins["nodes/n1"], path // a hoisted key is the same for all nodes
	for i := range path {
		if name, ok := p.origins[strings.Join(path[:i+1], "/")]; ok {
			service, rest = name, path[i+1:]
		}
	}
	if has(p.model.Services[service].Extensions[extensionKey], rest) {
		return slices.Concat([]string{"services", service, extensionKey}, rest)
	}
	if len(rest) == 0 {
		return []string{"services", service}
	}
	composeKeys := map[string]string{
		"env": "environment", "workdir": "working_dir", "hostnames": "hostname", "ip": "networks",
		"aliases": "networks", "data": "volumes", "mounts": "volumes",
	}
	return []string{"services", service, cmp.Or(composeKeys[rest[0]], rest[0])}
}

// has reports whether a value has an entry at the path, or a list or scalar on the way there.
func has(value any, path []string) bool {
	m, ok := value.(mapping)
	if !ok || len(path) == 0 {
		return false
	}
	next, found := m[path[0]]
	_, deeper := next.(mapping)
	return found && (len(path) == 1 || !deeper || has(next, path[1:]))
}
