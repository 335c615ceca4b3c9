package framing

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
)

// gzipHeader starts the compressed descriptors that gogo/protobuf and older versions of protoc-gen-go embed.
const gzipHeader = "\x1f\x8b\x08\x00\x00\x00\x00\x00\x02\xff"

// LoadBinary extracts the descriptors that generated protobuf code embeds in a program. They survive stripping. A
// program without descriptors gives an empty schema.
func LoadBinary(file string) (*Schema, error) {
	program, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("cannot search for protobuf descriptors: %w", err)
	}
	s := schemaIn(program)
	for _, method := range s.Methods() {
		for i := range s.methods[method] {
			s.methods[method][i].source = file
		}
	}
	return s, nil
}

func schemaIn(program []byte) *Schema {
	l := linker{found: map[string]*descriptorpb.FileDescriptorProto{}}
	l.search(program)
	for _, offset := range occurrences(program, gzipHeader) {
		// Other data may look like a gzip header, so errors only rule the candidate out.
		if r, err := gzip.NewReader(bytes.NewReader(program[offset:])); err == nil {
			r.Multistream(false)
			if plain, err := io.ReadAll(io.LimitReader(r, MaxMessage)); err == nil {
				l.search(plain)
			}
		}
	}
	s := &Schema{methods: map[string][]definition{}}
	var wanted []string
	for _, name := range slices.Sorted(maps.Keys(l.found)) {
		if len(l.found[name].GetService()) > 0 || slices.ContainsFunc(l.found[name].GetMessageType(), declaresTerm) {
			wanted = append(wanted, name)
		}
	}
	for _, name := range wanted {
		if file := l.link(name); file != nil {
			s.add(file, name)
		}
	}
	return s
}

func declaresTerm(m *descriptorpb.DescriptorProto) bool {
	return slices.ContainsFunc(m.GetField(), func(f *descriptorpb.FieldDescriptorProto) bool {
		return plainName(f.GetName()) == "term"
	})
}

// occurrences returns the offsets at which the pattern occurs.
func occurrences(data []byte, pattern string) []int {
	var offsets []int
	for from := 0; ; from++ {
		i := bytes.Index(data[from:], []byte(pattern))
		if i < 0 {
			return offsets
		}
		from += i
		offsets = append(offsets, from)
	}
}

// linker collects file descriptors and resolves their imports.
type linker struct {
	// found holds the files that are not linked yet.
	found  map[string]*descriptorpb.FileDescriptorProto
	linked protoregistry.Files
}

// search finds serialized FileDescriptorProtos. Each begins with field 1, a file name that ends in .proto.
func (l *linker) search(data []byte) {
	const extension, nameTag, maxName = ".proto", 0x0a, 127
	for _, offset := range occurrences(data, extension) {
		end := offset + len(extension)
		for length := len(extension) + 1; length <= maxName && length+2 <= end; length++ {
			start := end - length - 2
			if data[start] != nameTag || int(data[start+1]) != length {
				continue
			}
			file := parseFile(data[start:])
			if proto.Size(file) > proto.Size(l.found[file.GetName()]) {
				l.found[file.GetName()] = file
			}
		}
	}
}

// parseFile decodes the descriptor at the start of b. Nothing marks its end, but its fields are in ascending order, and
// the last is the syntax or the edition.
func parseFile(b []byte) *descriptorpb.FileDescriptorProto {
	const lastField = 14
	file := &descriptorpb.FileDescriptorProto{}
	for previous := protowire.Number(1); file.Syntax == nil || file.GetSyntax() == "editions" && file.Edition == nil; {
		number, _, size := protowire.ConsumeField(b)
		var field descriptorpb.FileDescriptorProto
		if size < 0 || number < previous || number > lastField || number == 1 && file.Name != nil ||
			proto.Unmarshal(b[:size], &field) != nil {
			break
		}
		proto.Merge(file, &field)
		b, previous = b[size:], number
	}
	return file
}

// link returns the file with its imports resolved, or nil if it is missing or invalid. Methods of an invalid file are
// reported as undescribed if a node calls them.
func (l *linker) link(name string) protoreflect.FileDescriptor {
	if file, err := l.linked.FindFileByPath(name); err == nil {
		return file
	}
	source := l.found[name]
	if source == nil {
		return nil
	}
	delete(l.found, name)
	for i, dependency := range source.GetDependency() {
		// A library may register its file without the directory by which applications import it.
		if l.link(dependency) == nil && path.Base(dependency) != name && l.link(path.Base(dependency)) != nil {
			source.Dependency[i] = path.Base(dependency)
		}
	}
	file, err := protodesc.FileOptions{AllowUnresolvable: true}.New(source, &l.linked)
	if err != nil || l.linked.RegisterFile(file) != nil {
		return nil
	}
	return file
}
