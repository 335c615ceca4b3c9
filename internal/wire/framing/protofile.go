package framing

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/bufbuild/protocompile"
	"github.com/bufbuild/protocompile/reporter"
)

// CompileProto compiles a .proto file. It also returns the text of the file and of its imports.
//
// An import is looked up in the file's directory and its parents, then among the well-known types, and then among the
// files that project returns. project may be nil, and is called only if it is needed.
func CompileProto(file string, project func() []string) (*Schema, []byte, error) {
	name := filepath.Base(file)
	r := &protoResolver{main: file, project: project, paths: map[string]string{}, texts: map[string][]byte{}}
	compiler := protocompile.Compiler{Resolver: protocompile.WithStandardImports(r), MaxParallelism: 1}
	files, err := compiler.Compile(context.Background(), name)
	if positioned, ok := errors.AsType[reporter.ErrorWithPos](err); ok {
		at := positioned.GetPosition()
		err = fmt.Errorf("%s:%d:%d: %w", r.pathOf(at.Filename), at.Line, at.Col, positioned.Unwrap())
	}
	if err != nil {
		return nil, nil, fmt.Errorf("cannot compile %s: %w", file, err)
	}
	s := &Schema{methods: map[string][]definition{}}
	s.add(files[0], file)
	s.addImportedRoutes(files[0], r.pathOf, map[string]bool{})
	return s, r.text(), nil
}

// protoResolver finds the files of one compilation.
type protoResolver struct {
	main    string
	project func() []string
	// mu guards the files that have been read, which are keyed by the names under which they are imported. The compiler
	// may still be reading some when it returns an error.
	mu    sync.Mutex
	paths map[string]string
	texts map[string][]byte
}

// FindFileByPath implements [protocompile.Resolver].
func (r *protoResolver) FindFileByPath(name string) (protocompile.SearchResult, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	found := r.locate(name)
	if found == "" {
		return protocompile.SearchResult{}, fmt.Errorf("the project has no file %s: %w", name, fs.ErrNotExist)
	}
	text, err := os.ReadFile(found)
	r.paths[name], r.texts[name] = found, text
	return protocompile.SearchResult{Source: bytes.NewReader(text)}, err
}

func (r *protoResolver) pathOf(name string) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.paths[name]
}

func (r *protoResolver) text() (all []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(r.texts)) {
		all = append(all, r.texts[name]...)
	}
	return all
}

// locate returns the path of an imported file, or "".
func (r *protoResolver) locate(name string) string {
	if name == filepath.Base(r.main) {
		return r.main
	}
	main, err := filepath.Abs(r.main)
	if err != nil {
		return ""
	}
	for dir := main; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if info, err := os.Stat(filepath.Join(filepath.Dir(dir), name)); err == nil && info.Mode().IsRegular() {
			return filepath.Join(filepath.Dir(dir), name)
		}
	}
	if r.project == nil || strings.HasPrefix(name, "google/protobuf/") {
		return ""
	}
	// A build may copy a file to another directory, so the name alone is the last resort.
	for _, suffix := range []string{"/" + name, "/" + path.Base(name)} {
		nearest, longest := "", -1
		for _, candidate := range r.project() {
			absolute, err := filepath.Abs(candidate)
			shared := sharedDirs(main, absolute)
			if err == nil && absolute != main && strings.HasSuffix(filepath.ToSlash(absolute), suffix) && shared > longest {
				nearest, longest = candidate, shared
			}
		}
		if nearest != "" {
			return nearest
		}
	}
	return ""
}

// sharedDirs returns the number of leading directories that two paths have in common.
func sharedDirs(a, b string) (count int) {
	for i := 0; i < min(len(a), len(b)) && a[i] == b[i]; i++ {
		if a[i] == filepath.Separator {
			count++
		}
	}
	return count
}
