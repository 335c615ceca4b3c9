package drive

import (
	"slices"

	"raftsim/internal/linux/rootfs"
)

// A drive may start with the files of an image, as the upper layer of an overlay file system does. Such a file joins
// the drive when a program first looks it up, and its contents when a program first changes them. Both steps are
// durable at once, because they only record what was there from the start.

// RootFrom is like [Drive.Root] for a directory or regular file that starts as origin.
func (d *Drive) RootFrom(path string, origin *rootfs.File) *File {
	if d.roots[path] == nil {
		d.roots[path] = d.fileFrom(origin)
	}
	return d.roots[path]
}

func (d *Drive) fileFrom(origin *rootfs.File) *File {
	f := d.newFile(origin.Mode, origin.Target)
	f.Origin, f.ModTime, f.UID, f.GID = origin, origin.ModTime, origin.UID, origin.GID
	return f
}

// Root returns the file that programs see at an absolute path, or nil if there has been none.
func (v View) Root(path string) *File { return v.roots[path] }

// Adopt adds an entry that a directory has had from the start. It returns nil if the name has been used before, so
// that a removed file stays removed.
func (d *Drive) Adopt(dir *File, name string, origin *rootfs.File) *File {
	pending := func(c *nameChange) bool { return c.to.Dir == dir && c.to.Name == name }
	if dir.adopted[name] || dir.entries[name] != nil || slices.ContainsFunc(d.journal, pending) {
		return nil
	}
	if dir.adopted == nil {
		dir.adopted = map[string]bool{}
	}
	f := d.fileFrom(origin)
	f.links, dir.entries[name], dir.adopted[name] = 1, f, true
	return f
}

// CopyUp stores the contents of a regular file's origin. It must precede the file's first write or resize.
func (f *File) CopyUp(contents []byte) {
	f.Origin = nil
	f.pages.Write(contents, 0)
}
