package server

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"

	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/util/sourcetree"
	"raftsim/internal/wire/framing"
)

// loadSchema collects the gRPC descriptors, and looks up the client's methods. name is the server file, and dir its
// directory or "".
func (s *Description) loadSchema(name, dir string) error {
	if s.file.Wire.None && s.file.Client.GRPC == nil {
		return nil
	}
	var named []string
	for _, proto := range s.file.Wire.Proto {
		path := proto.Text
		if !filepath.IsAbs(path) {
			path = filepath.Join(dir, path)
		}
		named = append(named, path)
	}
	s.importable = sync.OnceValue(func() []string { return slices.Concat(named, s.importableProtos(dir)) })
	for i, path := range named {
		if err := s.addProto(path); err != nil {
			return fmt.Errorf("%s:%d: %w", name, s.file.Wire.Proto[i].Line, err)
		}
	}
	if dir != "" { // the built-in servers' protocols need no descriptors
		if err := s.discoverSchema(dir); err != nil {
			return err
		}
	}
	if s.file.Client.GRPC == nil {
		return nil
	}
	var err error
	if s.methods, err = serverclient.FindMethods(s.file.Client.GRPC, s.schema.Method); err != nil {
		return errors.Join(fmt.Errorf("%s:%w", name, err), s.protoProblem)
	}
	return nil
}

func (s *Description) addProto(path string) error {
	schema, text, err := framing.CompileProto(path, s.importable)
	if err != nil {
		return err
	}
	s.programs.Hash(text)
	s.schema = s.schema.Merge(schema)
	return nil
}

// dropOutdatedProtos applies [Profile.OutdatedProtos].
func (s *server) dropOutdatedProtos() error {
	for _, path := range s.found.OutdatedProtos {
		s.schema = s.schema.Without(path)
	}
	return s.findMethods()
}

// protoNotes tell the user about the files that were passed over.
func (s *server) protoNotes() (notes []string) {
	for _, path := range s.found.OutdatedProtos {
		notes = append(notes, path+" does not match the nodes' messages, so another copy is used")
	}
	return notes
}

// discoverSchema adds the descriptors in the programs and images, which cannot be out of date, and then those of
// nearby files.
func (s *Description) discoverSchema(dir string) error {
	if program := s.programs.Main(); program != "" {
		embedded, err := framing.LoadBinary(program)
		if err != nil {
			return err
		}
		s.schema = s.schema.Merge(embedded)
	}
	if err := s.discoverInImages(); err != nil || s.file.Wire.Proto != nil {
		return err
	}
	for _, path := range FindProtos(dir) {
		s.addDiscovered(path)
	}
	return nil
}

// addDiscovered adds a .proto file that the server file does not name.
func (s *Description) addDiscovered(path string) {
	err := s.addProto(path)
	if s.protoProblem == nil {
		s.protoProblem = err // it matters only if a method stays unknown
	}
	s.notes = append(s.notes, MissingImport(path, err)...)
}

var termField = regexp.MustCompile(`(?i)term\s*=`)

// MissingImport returns a note if err is a missing import of a .proto file that may have some of Raft's messages. The
// other files may describe the rest, so no later error need name it.
func MissingImport(path string, err error) (notes []string) {
	if !errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if text, unread := os.ReadFile(path); unread != nil || !termField.Match(text) {
		return nil
	}
	return []string{err.Error() + "; add the imported file if messages are not decoded"}
}

// maxProtoFiles bounds the .proto files of a directory or image that are compiled.
const maxProtoFiles = 200

func isProto(path string) bool { return filepath.Ext(path) == ".proto" }

// FindProtos returns the project's own .proto files in and below a directory, the nearest first.
func FindProtos(root string) []string {
	found := sourcetree.Find(root, sourcetree.IsOwn, isProto)
	return found[:min(len(found), maxProtoFiles)]
}

// importableProtos returns the .proto files that others may import, which include those of dependencies.
func (s *Description) importableProtos(dir string) []string {
	notGit := func(name string) bool { return name != ".git" }
	found := slices.Concat(FindProtos(dir), sourcetree.Find(dir, notGit, isProto))
	for _, p := range s.file.Layout.Descriptions() {
		if p.Root != nil {
			found = append(found, imageProtos(p.Root.Root, workdirOf(p, &p.Program))...)
		}
	}
	return found
}
