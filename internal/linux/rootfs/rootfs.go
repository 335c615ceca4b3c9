// Package rootfs describes the file tree of a container image. Package image builds it, and the kernel model shows it
// to guests. A tree is immutable once built, so simulations share it.
package rootfs

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"
)

// File types, as in st_mode.
const (
	TypeMask    = 0o170000
	TypeFIFO    = 0o010000
	TypeDir     = 0o040000
	TypeRegular = 0o100000
	TypeSymlink = 0o120000
)

// DefaultPath is the value of PATH in a container whose image sets none.
const DefaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

const maxSymlinks = 40

// File is a directory, regular file, symbolic link or named pipe.
type File struct {
	// Mode holds the type and the permissions, as in st_mode.
	Mode     uint32
	UID, GID uint32
	// Size is the length of a regular file in bytes.
	Size int64
	// ModTime is in Unix nanoseconds.
	ModTime int64
	// Target is the text of a symbolic link.
	Target string
	// Real is the real path that holds a regular file's contents. If it is empty, Data holds them.
	Real string
	Data []byte
	// Entries holds a directory's files by name.
	Entries map[string]*File
}

// NewDir returns an empty directory that belongs to root.
func NewDir() *File { return &File{Mode: TypeDir | 0o755, Entries: map[string]*File{}} }

// Is reports whether the file exists and has the given type.
func (f *File) Is(fileType uint32) bool { return f != nil && f.Mode&TypeMask == fileType }

// Lookup returns the file at a path, or nil. f is the root, which neither ".." nor a symbolic link can leave.
func (f *File) Lookup(name string) *File {
	file, _ := f.Resolve(name, nil)
	return file
}

// Resolve is like [File.Lookup], and also returns the path without symbolic links. If missing is not nil, it is asked
// for each entry that does not exist.
func (f *File) Resolve(name string, missing func(dir *File, name string) *File) (*File, string) {
	files, names, rest := []*File{f}, []string{"/"}, strings.Split(name, "/")
	for symlinks := 0; len(rest) > 0; {
		dir, part := files[len(files)-1], rest[0]
		rest = rest[1:]
		if !dir.Is(TypeDir) {
			return nil, ""
		}
		child := dir.Entries[part]
		switch {
		case part == "" || part == ".":
			continue
		case part == "..":
			depth := max(1, len(files)-1)
			files, names = files[:depth], names[:depth]
			continue
		case child == nil && missing != nil:
			child = missing(dir, part)
		}
		if symlinks > maxSymlinks || child == nil {
			return nil, ""
		}
		if !child.Is(TypeSymlink) {
			files, names = append(files, child), append(names, part)
			continue
		}
		symlinks++
		rest = slices.Concat(strings.Split(child.Target, "/"), rest)
		if path.IsAbs(child.Target) {
			files, names = files[:1], names[:1]
		}
	}
	return files[len(files)-1], path.Join(names...)
}

// With returns a tree that also has the given regular files, by absolute path, and their directories. It shares all
// other files with f, and leaves out a path that leads through anything but directories.
func (f *File) With(files map[string][]byte) *File {
	copies := map[*File]bool{}
	own := func(dir *File) *File {
		if !copies[dir] {
			dir = new(*dir)
			entries := map[string]*File{}
			maps.Copy(entries, dir.Entries)
			dir.Entries, copies[dir] = entries, true
		}
		return dir
	}
	root := own(f)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		dir, parts := root, strings.Split(strings.TrimPrefix(path.Clean(name), "/"), "/")
		for ; len(parts) > 1 && dir.Is(TypeDir); parts = parts[1:] {
			child := cmp.Or(dir.Entries[parts[0]], NewDir())
			if child.Is(TypeDir) {
				child = own(child)
			}
			dir.Entries[parts[0]], dir = child, child
		}
		if dir.Is(TypeDir) {
			dir.Entries[parts[0]] = &File{Mode: TypeRegular | 0o644, Size: int64(len(files[name])), Data: files[name]}
		}
	}
	return root
}

// Candidates returns the paths at which execvp looks for a program, in order. env holds NAME=value pairs, of which the
// last PATH counts, and dir is the working directory.
func Candidates(program string, env []string, dir string) []string {
	list := DefaultPath
	for _, setting := range env {
		if value, ok := strings.CutPrefix(setting, "PATH="); ok {
			list = value
		}
	}
	paths := []string{program}
	if !strings.Contains(program, "/") {
		paths = strings.Split(list, ":")
		for i := range paths {
			paths[i] = path.Join(paths[i], program)
		}
	}
	for i, name := range paths {
		if !path.IsAbs(name) {
			paths[i] = path.Join("/", dir, name)
		}
	}
	return paths
}
