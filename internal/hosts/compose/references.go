package compose

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"github.com/compose-spec/compose-go/v2/dotenv"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"
	"go.yaml.in/yaml/v4"

	"raftsim/internal/model/script"
)

// maxExtends bounds a chain of extends, which may be a cycle.
const maxExtends = 16

// references holds the files that a project reaches through include and extends. The library loads them itself and
// reports those that are missing, so they serve only to give errors a position and to trace variables.
type references struct {
	// parts are the included files, and each extended service under the name of the service that extends it.
	parts []source
	// syntax holds the errors of the files that are not valid YAML.
	syntax script.Errors
	notes  []string
	// variables are those that an include takes from its env files, because its parent does not set them.
	variables []variable

	main  string
	env   types.Mapping
	files map[string]*source
	// included makes cycles of includes finite.
	included map[string]bool
}

func findReferences(sources []source, env types.Mapping) references {
	r := references{main: sources[0].path, env: env, files: map[string]*source{}, included: map[string]bool{}}
	for i := range sources {
		r.files[filepath.Clean(sources[i].path)] = &sources[i]
		r.included[sources[i].path] = true
	}
	for i := range sources {
		r.follow(&sources[i], filepath.Dir(r.main))
	}
	return r
}

// follow adds the references of a file, whose relative paths start at dir.
func (r *references) follow(s *source, dir string) {
	for _, entry := range elements(valueAt(s.root, "include")) {
		r.include(entry, dir)
	}
	if services := valueAt(s.root, "services"); services != nil && services.Kind == yaml.MappingNode {
		for pair := range slices.Chunk(services.Content, 2) {
			r.extend(pair[0].Value, s, pair[1], dir)
		}
	}
}

func (r *references) include(entry *yaml.Node, dir string) {
	projectDir := r.path(dir, valueAt(entry, "project_directory"))
	var sources []*source
	for _, name := range elements(cmp.Or(valueAt(entry, "path"), entry)) {
		if s := r.open(r.path(dir, name)); s != nil {
			sources, projectDir = append(sources, s), cmp.Or(projectDir, filepath.Dir(s.path))
		}
	}
	var envFiles []string
	for _, name := range elements(valueAt(entry, "env_file")) {
		envFiles = append(envFiles, r.path(dir, name))
	}
	if envFiles == nil {
		envFiles = []string{filepath.Join(projectDir, ".env")}
	}
	outer := r.env
	defer func() { r.env = outer }()
	r.readVariables(envFiles)
	for _, s := range sources {
		if r.included[s.path] {
			continue
		}
		r.included[s.path] = true
		if hasAny(s.root, extensionKey) {
			r.notes = append(r.notes,
				fmt.Sprintf("%s is included, so its top-level x-raftsim is ignored; move that to %s", s.path, r.main))
		}
		r.follow(s, projectDir)
		r.parts = append(r.parts, *s)
	}
}

// readVariables extends the environment by the env files of an include.
func (r *references) readVariables(envFiles []string) {
	var files []string
	for _, name := range envFiles {
		if file, err := filepath.Abs(name); err == nil && name != "/dev/null" {
			files = append(files, file)
		}
	}
	values, err := dotenv.GetEnvFromFile(r.env, files)
	if err != nil {
		return // .env is optional, and the library reports any other error
	}
	slices.Reverse(files)
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if _, set := r.env[name]; !set {
			r.variables = append(r.variables, variable{name, values[name], files})
		}
	}
	r.env = r.env.Clone().Merge(values)
}

// extend adds the services that a service of the file s extends. Each precedes the one that overrides it.
func (r *references) extend(name string, s *source, service *yaml.Node, dir string) {
	at := len(r.parts)
	for range maxExtends {
		extends := valueAt(service, "extends")
		if extends == nil {
			return
		}
		if file := valueAt(extends, "file"); file != nil {
			if s = r.open(r.path(dir, file)); s == nil {
				return
			}
			dir = filepath.Dir(s.path)
		}
		services := valueAt(s.root, "services")
		if services == nil {
			return
		}
		var key *yaml.Node
		if key, service = child(services, r.text(cmp.Or(valueAt(extends, "service"), extends))); key == nil {
			return
		}
		renamed := *key
		renamed.Value = name
		root := singleEntry(&yaml.Node{Kind: yaml.ScalarNode, Value: "services"}, singleEntry(&renamed, service))
		r.parts = slices.Insert(r.parts, at, source{path: s.path, text: s.text, root: root})
	}
}

// open returns a file, or nil if it is not a readable compose file.
func (r *references) open(path string) *source {
	if s, ok := r.files[path]; ok || path == "" {
		return s
	}
	s, err := readSource(path)
	if err != nil {
		syntax, _ := errors.AsType[script.Errors](err)
		r.files[path], r.syntax = nil, append(r.syntax, syntax...)
		return nil
	}
	r.files[path] = &s
	return &s
}

// text returns a scalar with its variables substituted, or "".
func (r *references) text(n *yaml.Node) string {
	if n == nil || n.Kind != yaml.ScalarNode {
		return ""
	}
	text, err := template.SubstituteWithOptions(n.Value, r.env.Resolve, template.WithoutLogging)
	if err != nil {
		return ""
	}
	return text
}

// path returns the file that a scalar names, or "".
func (r *references) path(dir string, n *yaml.Node) string {
	name := r.text(n)
	if name == "" || filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(dir, name)
}

// valueAt returns the value of a key, or nil. It follows an alias.
func valueAt(n *yaml.Node, name string) *yaml.Node {
	_, value := child(n, name)
	if value != nil && value.Kind == yaml.AliasNode {
		return value.Alias
	}
	return value
}

// elements returns the elements of a list, or any other value as a list of one.
func elements(n *yaml.Node) []*yaml.Node {
	switch {
	case n == nil:
		return nil
	case n.Kind == yaml.SequenceNode:
		return n.Content
	}
	return []*yaml.Node{n}
}

func singleEntry(key, value *yaml.Node) *yaml.Node {
	return &yaml.Node{Kind: yaml.MappingNode, Content: []*yaml.Node{key, value}}
}
