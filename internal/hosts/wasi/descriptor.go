package wasi

import "slices"

// descriptor is an open file, by the number that the program knows it by.
type descriptor struct {
	kind  kind
	file  *File
	at    int64
	flags uint16
	// reads and writes say what it was opened for.
	reads, writes bool
	// preopened is the path of a folder that the program finds open.
	preopened string
	// listing is a folder's content as it was when its reader last began.
	listing []Entry
}

type kind uint8

const (
	ofTree kind = iota
	stdin
	stdout
	stderr
)

// Flags of a descriptor.
const (
	flagAppend   = 1
	flagDataSync = 2
	flagNonblock = 4
	flagSync     = 16
)

// mostOpen is how many descriptors a program may have.
const mostOpen = 1 << 16

// openFirst opens the standard streams and the preopened directories.
func (i *instance) openFirst(builtByGo bool) {
	input := &descriptor{kind: stdin, reads: true}
	if i.start.Stream && builtByGo {
		// Go's runtime then polls stdin, so that a read blocks one goroutine as it does natively, and not all of them.
		input.flags = flagNonblock
	}
	i.open = []*descriptor{input, {kind: stdout, writes: true}, {kind: stderr, writes: true}}
	files := i.start.Files
	if files == nil {
		return
	}
	dir := files.Find(i.start.Dir)
	if builtByGo || dir == nil || dir == files.Root {
		i.preopen("/", files.Root)
		return
	}
	// wasi-libc has no initial working directory. It strips a leading "/" or "./" and picks the preopened directory
	// with the longest matching name. So "." catches relative paths, and each top-level directory absolute ones.
	i.preopen(".", dir)
	i.preopen(i.start.Dir, dir)
	entries, _ := files.List(files.Root) // an unreadable root offers no directories
	for _, e := range entries {
		if top := files.Find(e.Name); top != nil && top.IsDir() && files.Find(i.start.Dir+"/"+e.Name) == nil {
			i.preopen("/"+e.Name, top)
		}
	}
}

func (i *instance) preopen(name string, dir *File) {
	i.open = append(i.open, &descriptor{file: dir, reads: true, preopened: name})
}

// descriptor returns nil when there is none of that number.
func (i *instance) descriptor(fd uint64) *descriptor {
	if fd := uint32(fd); int(fd) < len(i.open) {
		return i.open[fd]
	}
	return nil
}

// fileAt returns an open file of the tree's.
func (i *instance) fileAt(fd uint64) (*descriptor, Errno) {
	switch d := i.descriptor(fd); {
	case d == nil:
		return nil, BadFile
	case d.kind != ofTree:
		return nil, NotSupported
	default:
		return d, Success
	}
}

// add gives an open file the lowest number that is free.
func (i *instance) add(d *descriptor) (uint32, Errno) {
	fd := slices.Index(i.open, nil)
	if fd < 0 && len(i.open) == mostOpen {
		return 0, 33 // too many open files
	}
	if err := d.file.inode.Open(); err != nil {
		return 0, errnoOf(err)
	}
	if fd < 0 {
		fd, i.open = len(i.open), append(i.open, nil)
	}
	i.open[fd] = d
	return uint32(fd), Success
}

func (d *descriptor) close() Errno {
	if d.kind != ofTree || d.preopened != "" {
		return Success
	}
	return errnoOf(d.file.inode.Release())
}
