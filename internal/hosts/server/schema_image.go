package server

import (
	"bytes"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/rootfs"
	"raftsim/internal/util/sourcetree"
	"raftsim/internal/wire/framing"
	"raftsim/raft/raftdef"
)

// maxImagePrograms bounds the programs of one image that are searched for descriptors, because each is read whole.
const maxImagePrograms = 4

// discoverInImages adds the descriptors in the programs of the nodes' images, and then those of their .proto files.
func (s *Description) discoverInImages() error {
	var programs, protos []string
	for _, p := range s.file.Layout.Descriptions() {
		if p.Root == nil || p.Node == raftdef.None {
			continue
		}
		programs = append(programs, ProgramsOf(p)...)
		if s.file.Wire.Proto == nil {
			protos = append(protos, imageProtos(p.Root.Root, workdirOf(p, &p.Program))...)
		}
	}
	for i, program := range programs {
		if slices.Index(programs, program) < i || program == s.programs.Main() {
			continue
		}
		embedded, err := framing.LoadBinary(program)
		if err != nil {
			return err
		}
		s.schema = s.schema.Merge(embedded)
	}
	for i, proto := range protos {
		if slices.Index(protos, proto) == i {
			s.addDiscovered(proto)
		}
	}
	return nil
}

// ProgramsOf returns the real paths of the executables that a host's command names. A server is often started by a
// shell, so these include the words of its arguments, and of a script that it runs.
func ProgramsOf(p *serverfile.Placement) []string {
	vars, dir := p.Identity(), workdirOf(p, &p.Program)
	split := func(text string) []string {
		return strings.FieldsFunc(text, func(c rune) bool { return strings.ContainsRune(" \t\r\n;&|\"'()", c) })
	}
	var found []string
	words := split(strings.Join(serverfile.ExpandAll(slices.Concat(p.Command, p.Args), vars), " "))
	for i := 0; i < len(words) && len(found) < maxImagePrograms; i++ {
		name := p.Root.LookPath(words[i], settings(p.Env, vars), dir)
		if name == "" && strings.HasSuffix(words[i], ".sh") {
			name = path.Join(dir, words[i])
		}
		file, resolved := p.Root.Root.Resolve(name, nil)
		if name == "" || !file.Is(rootfs.TypeRegular) || slices.Index(words, words[i]) < i {
			continue
		}
		if script, ok := readScript(file); ok {
			words = append(words, split(script)...)
		} else if !isSystemDir(path.Dir(resolved)) || file.Size > minServerSize {
			found = append(found, file.Real)
		}
	}
	return found
}

// maxScriptSize bounds a start script. minServerSize tells a server in /usr/bin from the tools that a script calls.
const maxScriptSize, minServerSize = 32 << 10, 4 << 20

// readScript returns the text of a file if it is a short script.
func readScript(file *rootfs.File) (text string, ok bool) {
	if file.Size > maxScriptSize {
		return "", false
	}
	data, err := os.ReadFile(file.Real)
	return string(data), err == nil && !bytes.HasPrefix(data, []byte("\x7fELF"))
}

// isSystemDir reports whether a directory of an image belongs to its distribution or language.
func isSystemDir(dir string) bool {
	return slices.Contains(strings.Fields("/bin /sbin /lib /lib64 /var /usr/bin /usr/sbin /usr/lib /usr/libexec "+
		"/usr/share /usr/include /usr/local/lib /usr/local/include /usr/local/go /go/pkg"), dir)
}

// imageProtos returns the real paths of the project's .proto files in an image, those in the working directory first.
func imageProtos(root *rootfs.File, workdir string) []string {
	found := imageFiles(root, []string{workdir, "/"}, isProto)
	return found[:min(len(found), maxProtoFiles)]
}

// imageFiles returns the real paths of the project's files in some directories of an image, if their paths match.
func imageFiles(root *rootfs.File, dirs []string, match func(path string) bool) []string {
	var found []string
	seen := map[*rootfs.File]bool{}
	var walk func(name string)
	walk = func(name string) {
		file, resolved := root.Resolve(name, nil)
		switch {
		case seen[file]:
		case file.Is(rootfs.TypeDir) && !isSystemDir(resolved):
			seen[file] = true
			for _, entry := range slices.Sorted(maps.Keys(file.Entries)) {
				if sourcetree.IsOwn(entry) {
					walk(path.Join(resolved, entry))
				}
			}
		case file.Is(rootfs.TypeRegular) && match(name):
			seen[file], found = true, append(found, file.Real)
		}
	}
	for _, dir := range dirs {
		walk(dir)
	}
	return found
}

// SourceFiles returns the real paths of the project's files on this machine and in the images, if they match.
func (s *Description) SourceFiles(match func(path string) bool) []string {
	var files []string
	for _, dir := range slices.Compact(slices.Clone(s.sourceDirs)) {
		if dir != "" {
			files = append(files, sourcetree.Find(dir, sourcetree.IsOwn, match)...)
		}
	}
	for _, host := range s.file.Layout.Descriptions() {
		if host.Root != nil {
			files = append(files, imageFiles(host.Root.Root, []string{workdirOf(host, &host.Program)}, match)...)
		}
	}
	return files
}
