package vfs

import (
	"bytes"
	"errors"
	"os"
	"slices"
	"syscall"
)

const pageSize, maxSize = 4096, 1 << 44

// contents holds a regular file's bytes.
//
//  1. Missing pages, and all bytes past size, are zero.
//  2. A backing file receives every write, and so equals pages unless shared is set.
//  3. If shared is set, guests also change the backing file through mappings. pages then holds the state that the disk
//     has been told about.
type contents struct {
	size    int64
	pages   map[int64]*[pageSize]byte
	backing *os.File
	shared  bool
	opens   int
}

// Size returns the length of a file or symbolic link.
func (n *Inode) Size() int64 { return n.size + int64(len(n.Target)) }

// Open keeps a file's contents available until the matching Release.
func (n *Inode) Open() error {
	if n.real != "" && n.Is(TypeRegular) && n.backing == nil {
		file, err := os.Open(n.real)
		if err != nil {
			return err
		}
		n.setBacking(file)
	}
	n.opens++
	return nil
}

// Release undoes Open.
func (n *Inode) Release() error {
	n.opens--
	return n.reclaim()
}

func (n *Inode) reclaim() error {
	if n.opens > 0 || n.Links > 0 && n.real == "" {
		return nil
	}
	n.fs.used -= int64(len(n.pages)) * pageSize
	file := n.backing
	n.contents = contents{size: n.size}
	if file == nil {
		return nil
	}
	n.fs.backed = slices.DeleteFunc(n.fs.backed, func(other *Inode) bool { return other == n })
	return file.Close()
}

func (n *Inode) setBacking(file *os.File) {
	n.backing = file
	n.fs.backed = append(n.fs.backed, n)
}

// Backing returns a real file with the contents of an open inode, for mapping or executing. If there is none yet, it
// fills the empty file that create returns.
func (n *Inode) Backing(create func() (*os.File, error)) (*os.File, error) {
	if n.backing != nil {
		return n.backing, nil
	}
	file, err := create()
	if err != nil {
		return nil, err
	}
	n.setBacking(file)
	return file, n.copyTo(file)
}

// Share records that guests may write to the backing file.
func (n *Inode) Share() { n.shared = n.backing != nil && n.Volume != ReadOnly }

func (n *Inode) copyTo(file *os.File) error {
	for index, page := range n.pages {
		if _, err := file.WriteAt(page[:], index*pageSize); err != nil {
			return err
		}
	}
	return file.Truncate(n.size)
}

// Read fills p from an offset, and returns fewer bytes only at the end of the file.
func (n *Inode) Read(p []byte, at int64) (int, error) {
	p = p[:max(0, min(int64(len(p)), n.size-at))]
	if n.real != "" || n.shared {
		return n.backing.ReadAt(p, at)
	}
	n.readPages(p, at)
	return len(p), nil
}

func (n *Inode) readPages(p []byte, at int64) {
	for len(p) > 0 {
		part := p[:min(int64(len(p)), pageSize-at%pageSize)]
		if page := n.pages[at/pageSize]; page != nil {
			copy(part, page[at%pageSize:])
		} else {
			clear(part)
		}
		p, at = p[len(part):], at+int64(len(part))
	}
}

func (n *Inode) writePages(p []byte, at int64) {
	if n.pages == nil {
		n.pages = map[int64]*[pageSize]byte{}
	}
	for len(p) > 0 {
		page := n.pages[at/pageSize]
		if page == nil {
			page = new([pageSize]byte)
			n.pages[at/pageSize] = page
			n.fs.used += pageSize
		}
		count := copy(page[at%pageSize:], p)
		p, at = p[count:], at+int64(count)
	}
	n.size = max(n.size, at)
}

func (n *Inode) resizePages(size int64) {
	if size < n.size {
		for index, page := range n.pages {
			if keep := size - index*pageSize; keep <= 0 {
				delete(n.pages, index)
				n.fs.used -= pageSize
			} else if keep < pageSize {
				clear(page[keep:])
			}
		}
	}
	n.size = size
}

// Write stores all of p at an offset, or nothing.
func (n *Inode) Write(p []byte, at int64) error {
	if len(p) == 0 {
		return nil
	}
	if at > maxSize {
		return syscall.EFBIG
	}
	if err := n.collect(at, at+int64(len(p))); err != nil {
		return err
	}
	n.ModTime = n.fs.now()
	earlier := len(n.pending)
	n.recordWrite(p, at)
	if err := n.flush(); err != nil {
		n.pending = n.pending[:earlier]
		return err
	}
	n.writePages(p, at)
	if n.backing == nil {
		return nil
	}
	_, err := n.backing.WriteAt(p, at)
	return err
}

// Truncate sets the file's length. Shrinking succeeds on a full disk.
func (n *Inode) Truncate(size int64) error {
	if size > maxSize {
		return syscall.EFBIG
	}
	if n.ModTime = n.fs.now(); size == n.size {
		return nil
	}
	earlier := len(n.pending)
	n.record(recordResize, size, nil)
	if err := n.flush(); err != nil && size > n.size {
		n.pending = n.pending[:earlier]
		return err
	}
	n.resizePages(size)
	if n.backing == nil {
		return nil
	}
	return n.backing.Truncate(size)
}

// collect turns the changes that guests made to a range through mappings into writes.
func (n *Inode) collect(from, to int64) error {
	if !n.shared || n.log == "" {
		return nil
	}
	return n.scanBacking(from, to, func(at int64, data []byte) error {
		n.recordWrite(data, at)
		n.writePages(data, at)
		return nil
	})
}

// scanBacking visits the sectors of a range in which the backing file differs from pages.
func (n *Inode) scanBacking(from, to int64, visit func(at int64, data []byte) error) error {
	const seekData = 3
	var known [sectorSize]byte
	to = min((to+sectorSize-1)/sectorSize*sectorSize, n.size)
	buffer := make([]byte, 16*pageSize)
	for at := from / sectorSize * sectorSize; at < to; {
		next, err := n.backing.Seek(at, seekData)
		if errors.Is(err, syscall.ENXIO) || next >= to {
			return nil
		} else if err != nil {
			return err
		}
		at = next
		chunk := buffer[:min(int64(len(buffer)), to-at)]
		if _, err := n.backing.ReadAt(chunk, at); err != nil {
			return err
		}
		for sector := range slices.Chunk(chunk, sectorSize) {
			if n.readPages(known[:], at); !bytes.Equal(sector, known[:len(sector)]) {
				if err := visit(at, sector); err != nil {
					return err
				}
			}
			at += int64(len(sector))
		}
	}
	return nil
}

// Close hands dirty mapped pages to the disk as unsynced writes, and closes all real files.
func (f *FS) Close() error {
	var errs []error
	for _, n := range f.backed {
		errs = append(errs, n.collect(0, n.size), n.backing.Close())
		if err := n.flush(); !errors.Is(err, syscall.ENOSPC) { // a full disk loses the pages
			errs = append(errs, err)
		}
		n.backing, n.shared = nil, false
	}
	f.backed = nil
	return errors.Join(errs...)
}
