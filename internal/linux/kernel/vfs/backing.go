package vfs

import (
	"bytes"
	"errors"
	"os"
	"slices"
	"syscall"
)

// sectorSize is the unit in which changes through mappings are found.
const sectorSize = 512

func (n *Inode) setBacking(file *os.File) {
	n.backing = file
	n.fs.backed = append(n.fs.backed, n)
}

func (n *Inode) closeBacking() error {
	file := n.backing
	if file == nil {
		return nil
	}
	n.backing, n.shared = nil, false
	n.fs.backed = slices.DeleteFunc(n.fs.backed, func(other *Inode) bool { return other == n })
	return file.Close()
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

// Backed returns the backing file, if there is one, and reports whether guests may write to it through mappings.
func (n *Inode) Backed() (file *os.File, shared bool) { return n.backing, n.shared }

// Share records that guests may write to the backing file.
func (n *Inode) Share() {
	n.shared = n.backing != nil && n.real == "" && n.Volume != ReadOnly
	if n.shared && n.Stored() && n.fs.Mapped != nil {
		n.fs.Mapped()
	}
}

func (n *Inode) copyTo(file *os.File) error {
	var page [pageSize]byte
	for _, index := range n.pages.Indexes() {
		n.pages.Read(page[:], index*pageSize)
		if _, err := file.WriteAt(page[:], index*pageSize); err != nil {
			return err
		}
	}
	return file.Truncate(n.pages.Size())
}

// collect turns the changes that guests made to a range through mappings into writes.
func (n *Inode) collect(from, to int64) error {
	if !n.shared || !n.Stored() {
		return nil
	}
	return n.scanBacking(from, to, func(at int64, data []byte) error {
		n.store(data, at)
		return nil
	})
}

// CollectMapped records all changes made through mappings as unsynced writes. It reports whether more can follow.
func (f *FS) CollectMapped() (mapped bool, err error) {
	for _, n := range f.backed {
		mapped = mapped || n.shared && n.Stored()
		err = errors.Join(err, n.collect(0, n.Size()))
	}
	return mapped, err
}

// scanBacking visits the sectors of a range in which the backing file differs from pages.
func (n *Inode) scanBacking(from, to int64, visit func(at int64, data []byte) error) error {
	const seekData = 3
	var known [sectorSize]byte
	to = min((min(to, n.Size())+sectorSize-1)/sectorSize*sectorSize, n.Size())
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
			if n.pages.Read(known[:], at); !bytes.Equal(sector, known[:len(sector)]) {
				if err := visit(at, sector); err != nil {
					return err
				}
			}
			at += int64(len(sector))
		}
	}
	return nil
}

// Close records dirty mapped pages as unsynced writes, and closes all real files.
func (f *FS) Close() error {
	_, err := f.CollectMapped()
	for len(f.backed) > 0 {
		err = errors.Join(err, f.backed[0].closeBacking())
	}
	return err
}
