package framing

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bufbuild/protocompile"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// Schema holds the descriptors of gRPC methods. It is immutable, and a nil Schema is empty.
type Schema struct {
	// methods is keyed by the HTTP path, /package.Service/Method.
	methods map[string]protoreflect.MethodDescriptor
}

// LoadProto compiles .proto files. Each is compiled alone, so two files may define the same names; the first file's
// methods win. Imports are looked up in the file's directory and its parents, and among the well-known types.
func LoadProto(paths ...string) (*Schema, error) {
	s := &Schema{methods: map[string]protoreflect.MethodDescriptor{}}
	for _, path := range paths {
		absolute, err := filepath.Abs(path)
		if err != nil {
			return nil, err
		}
		dirs := []string{filepath.Dir(absolute)}
		for dir := dirs[0]; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
			dirs = append(dirs, filepath.Dir(dir))
		}
		name := filepath.Base(path)
		own := &protocompile.SourceResolver{ImportPaths: dirs[:1]}
		imports := &protocompile.SourceResolver{ImportPaths: dirs}
		resolve := protocompile.ResolverFunc(func(file string) (protocompile.SearchResult, error) {
			if file == name {
				return own.FindFileByPath(file)
			}
			return imports.FindFileByPath(file)
		})
		compiler := protocompile.Compiler{Resolver: protocompile.WithStandardImports(resolve), MaxParallelism: 1}
		files, err := compiler.Compile(context.Background(), name)
		if err != nil {
			return nil, fmt.Errorf("cannot compile %s: %w", path, err)
		}
		s.add(files[0])
	}
	return s, nil
}

func (s *Schema) add(file protoreflect.FileDescriptor) {
	for i := range file.Services().Len() {
		methods := file.Services().Get(i).Methods()
		for j := range methods.Len() {
			if path := Path(methods.Get(j)); s.methods[path] == nil {
				s.methods[path] = methods.Get(j)
			}
		}
	}
}

// Path returns the HTTP path of a gRPC method.
func Path(m protoreflect.MethodDescriptor) string {
	return "/" + string(m.Parent().FullName()) + "/" + string(m.Name())
}

// Merge returns the methods of both schemas. Those of s win.
func (s *Schema) Merge(other *Schema) *Schema {
	merged := &Schema{methods: map[string]protoreflect.MethodDescriptor{}}
	for _, source := range []*Schema{other, s} {
		if source != nil {
			maps.Copy(merged.methods, source.methods)
		}
	}
	return merged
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
	if m := s.byPath("/" + strings.TrimPrefix(name, "/")); m != nil {
		return m, nil
	}
	dotted := func(path string) string { return strings.ReplaceAll(path, "/", ".") }
	all := s.Methods()
	found := slices.DeleteFunc(slices.Clone(all), func(path string) bool {
		return !strings.HasSuffix(dotted(path), "."+dotted(name))
	})
	switch {
	case len(found) == 1:
		return s.methods[found[0]], nil
	case len(found) > 1:
		return nil, fmt.Errorf("the gRPC method %q is ambiguous; write one of %s", name, strings.Join(found, ", "))
	case len(all) == 0:
		return nil, fmt.Errorf("no .proto file describes the gRPC method %q; name the file in wire.proto", name)
	}
	return nil, fmt.Errorf("there is no gRPC method %q; the methods are %s", name, strings.Join(all, ", "))
}

func (s *Schema) byPath(path string) protoreflect.MethodDescriptor {
	if s == nil {
		return nil
	}
	return s.methods[path]
}
