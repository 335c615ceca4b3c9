package server

import (
	"encoding/binary"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"raftsim/internal/linux/rootfs"
)

// Python's official images have no bytecode for the standard library, so every boot would compile it again. Python may
// therefore write bytecode during the start-up check, and later runs find those files in the image. They write none
// themselves: a power failure could tear it, and Python then fails to start, which is no bug of the server.

// bytecode holds compiled files by the digest of their image, and then by path.
type bytecode map[string]map[string][]byte

// compiling reports whether Python may write bytecode on the host.
func (h *host) compiling() bool {
	return h.spec.Root != nil && !h.server.checked && !h.server.surveying
}

// CollectBytecode records the bytecode that has been written for the modules of images.
func (u *TrialCluster) CollectBytecode() error {
	for _, p := range u.file.Layout.All(u.file.StartupNodes()) {
		h := u.cluster.host(p)
		if h == nil || p.Root == nil {
			continue
		}
		files, err := h.machine.Kernel.Written(func(name string) bool { return pythonSource(p.Root.Root, name) != nil })
		if err != nil {
			return err
		}
		// determinism: the predicate has no state
		maps.DeleteFunc(files, func(name string, code []byte) bool {
			return !compiledFrom(code, pythonSource(p.Root.Root, name))
		})
		if len(files) == 0 {
			continue
		}
		if u.found.Bytecode == nil {
			u.found.Bytecode = bytecode{}
		}
		maps.Copy(files, u.found.Bytecode[p.Root.Digest])
		u.found.Bytecode[p.Root.Digest] = files
	}
	return nil
}

// pythonSource returns the image's DIR/NAME.py for the path DIR/__pycache__/NAME.TAG.pyc, and otherwise nil.
func pythonSource(root *rootfs.File, name string) *rootfs.File {
	dir, file := path.Split(name)
	if path.Base(dir) != "__pycache__" || path.Ext(file) != ".pyc" {
		return nil
	}
	module, _, _ := strings.Cut(file, ".")
	return root.Lookup(path.Join(dir, "..", module+".py"))
}

// compiledFrom reports whether the header of bytecode has the time and size of a source file (PEP 552). It has not if
// a mount or an entrypoint replaced the source, which may then differ between hosts.
func compiledFrom(code []byte, source *rootfs.File) bool {
	const magicSize, headerSize = 4, 16
	var want []byte
	for _, field := range []int64{0, source.ModTime / int64(time.Second), source.Size} {
		want = binary.LittleEndian.AppendUint32(want, uint32(field))
	}
	return len(code) > headerSize && slices.Equal(code[magicSize:headerSize], want)
}

// addBytecode prepares the roots that include the start-up check's bytecode.
func (s *server) addBytecode() {
	s.compiled = map[string]*rootfs.File{}
	for _, p := range s.file.Layout.Descriptions() {
		if img := p.Root; img != nil && s.compiled[img.Digest] == nil {
			s.compiled[img.Digest] = img.Root.With(s.found.Bytecode[img.Digest])
		}
	}
}
