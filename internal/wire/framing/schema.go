package framing

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// Schema holds the descriptors of gRPC methods. It is immutable, and a nil Schema is empty.
type Schema struct {
	// methods is keyed by the HTTP path, /package.Service/Method. The first definition is used. The others come from
	// copies of its file, and show whether that file is out of date.
	methods map[string][]definition
	// routes holds the messages that may be sent over plain HTTP.
	routes []protoRoute
	// replies holds the messages that are named like a reply, whose request may be in another file.
	replies []namedReply
}

// definition is a method, and the path of the file or program that describes it.
type definition struct {
	protoreflect.MethodDescriptor
	source string
}

// LoadProto compiles .proto files. Each is compiled alone, so two files may define the same names; the first file's
// methods win. Imports are looked up in the file's directory and its parents, and among the well-known types.
func LoadProto(paths ...string) (*Schema, error) {
	var merged *Schema
	for _, path := range paths {
		s, _, err := CompileProto(path, nil)
		if err != nil {
			return nil, err
		}
		merged = merged.Merge(s)
	}
	return merged, nil
}

func (s *Schema) add(file protoreflect.FileDescriptor, source string) {
	s.addRoutes(file, source)
	for i := range file.Services().Len() {
		methods := file.Services().Get(i).Methods()
		for j := range methods.Len() {
			path := Path(methods.Get(j))
			s.methods[path] = append(s.methods[path], definition{methods.Get(j), source})
		}
	}
}

// Path returns the HTTP path of a gRPC method.
func Path(m protoreflect.MethodDescriptor) string {
	return "/" + string(m.Parent().FullName()) + "/" + string(m.Name())
}

// Merge returns the methods of both schemas. Those of s win.
func (s *Schema) Merge(other *Schema) *Schema {
	merged := &Schema{methods: map[string][]definition{}}
	for _, source := range []*Schema{s, other} {
		if source != nil {
			merged.routes = append(merged.routes, source.routes...)
			merged.replies = append(merged.replies, source.replies...)
		}
		for _, path := range source.Methods() {
			merged.methods[path] = append(merged.methods[path], source.methods[path]...)
		}
	}
	merged.pairAcrossFiles()
	return merged
}

// Without returns a schema that uses the definitions of a source only for methods that have no other.
func (s *Schema) Without(source string) *Schema {
	rest := s.Merge(nil)
	for _, path := range rest.Methods() {
		others := slices.DeleteFunc(slices.Clone(rest.methods[path]), func(d definition) bool { return d.source == source })
		if len(others) > 0 {
			rest.methods[path] = others
		}
	}
	return rest
}

// Methods returns the sorted paths of all methods.
func (s *Schema) Methods() []string {
	if s == nil {
		return nil
	}
	return slices.Sorted(maps.Keys(s.methods))
}

// Method finds a method by its path, or by an unambiguous end of it: pkg.KV/Put, KV/Put, KV.Put or Put.
func (s *Schema) Method(name string) (protoreflect.MethodDescriptor, error) {
	if definitions := s.byPath("/" + strings.TrimPrefix(name, "/")); definitions != nil {
		return definitions[0].MethodDescriptor, nil
	}
	dotted := func(path string) string { return strings.ReplaceAll(path, "/", ".") }
	all := s.Methods()
	found := slices.DeleteFunc(slices.Clone(all), func(path string) bool {
		return !strings.HasSuffix(dotted(path), "."+dotted(name))
	})
	switch {
	case len(found) == 1:
		return s.methods[found[0]][0].MethodDescriptor, nil
	case len(found) > 1:
		return nil, fmt.Errorf("the gRPC method %q is ambiguous; write one of %s", name, strings.Join(found, ", "))
	case len(all) == 0:
		return nil, fmt.Errorf("no .proto file describes the gRPC method %q; name the file in wire.proto", name)
	}
	return nil, fmt.Errorf("there is no gRPC method %q; the methods are %s", name, strings.Join(all, ", "))
}

func (s *Schema) byPath(path string) []definition {
	if s == nil {
		return nil
	}
	return s.methods[path]
}
