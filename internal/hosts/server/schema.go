package server

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/wire/framing"
)

// The search for .proto files is bounded, because a server file may lie in a large directory.
const (
	maxProtoDepth   = 5
	maxProtoEntries = 20_000
	maxProtoFiles   = 50
)

// loadSchema collects the gRPC descriptors, and looks up the client's methods. name is the server file, and dir its
// directory or "".
func (s *server) loadSchema(name, dir string) error {
	if s.Wire.None && s.Client.GRPC == nil {
		return nil
	}
	for _, proto := range s.Wire.Proto {
		path := proto.Text
		if !filepath.IsAbs(path) {
			path = filepath.Join(dir, path)
		}
		if err := s.addProto(path); err != nil {
			return fmt.Errorf("%s:%d: %w", name, proto.Line, err)
		}
	}
	if dir != "" { // the built-in servers' protocols need no descriptors
		if err := s.discoverSchema(dir); err != nil {
			return err
		}
	}
	if s.Client.GRPC == nil {
		return nil
	}
	var err error
	if s.methods, err = serverclient.FindMethods(s.Client.GRPC, s.schema.Method); err != nil {
		return errors.Join(fmt.Errorf("%s:%w", name, err), s.protoProblem)
	}
	return nil
}

func (s *server) addProto(path string) error {
	schema, err := framing.LoadProto(path)
	if err != nil {
		return err
	}
	text, err := os.ReadFile(path)
	s.programs.Hash(text)
	s.schema = s.schema.Merge(schema)
	return err
}

// discoverSchema adds the descriptors in the programs and images, which cannot be out of date, and then those of
// nearby files.
func (s *server) discoverSchema(dir string) error {
	if program := s.programs.Main(); program != "" {
		embedded, err := framing.LoadBinary(program)
		if err != nil {
			return err
		}
		s.schema = s.schema.Merge(embedded)
	}
	if err := s.discoverInImages(); err != nil || s.Wire.Proto != nil {
		return err
	}
	for _, path := range findProtos(dir) {
		s.addDiscovered(path)
	}
	return nil
}

// addDiscovered adds a .proto file that the server file does not name.
func (s *server) addDiscovered(path string) {
	if err := s.addProto(path); err != nil && s.protoProblem == nil {
		s.protoProblem = err // it matters only if a method stays unknown
	}
}

// findProtos returns the .proto files in and below a directory, the nearest first.
func findProtos(root string) []string {
	var found []string
	level, visited := []string{root}, 0
	for range maxProtoDepth {
		var next []string
		for _, dir := range level {
			entries, err := os.ReadDir(dir)
			if visited += len(entries); err != nil || visited > maxProtoEntries {
				continue
			}
			for _, e := range entries {
				if path := filepath.Join(dir, e.Name()); e.IsDir() && isSourceName(e.Name()) {
					next = append(next, path)
				} else if filepath.Ext(path) == ".proto" && e.Type().IsRegular() && len(found) < maxProtoFiles {
					found = append(found, path)
				}
			}
		}
		level = next
	}
	return found
}

// isSourceName reports whether a directory with this name may hold the project's own files.
func isSourceName(name string) bool {
	switch name {
	case "node_modules", "vendor", "third_party", "venv", "site-packages", "target", "build":
		return false
	}
	return !strings.HasPrefix(name, ".")
}
