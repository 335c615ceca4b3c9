package vfs

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"syscall"
)

// A durable file's contents are stored as a log of checksummed records. Each holds a new length, or the whole new
// image of one sector. Loading skips damaged records. Whatever a crash does to the log's unsynced bytes, every sector
// therefore ends up in a state that it had at or after the last sync, as on a drive with atomic sector writes.
//
// A record is: kind (1 byte), data length (2), end offset (8), modification time (8), data without its trailing
// zeros, CRC (4), recordEnd (1).
const (
	sectorSize = 512

	recordSector, recordResize = 0xf5, 0xf6
	// recordEnd differs from every kind, so that the next record cannot complete one that a crash cut short.
	recordEnd = 0xf7

	recordHeader, recordTrailer = 19, 5
)

var le = binary.LittleEndian

type journal struct {
	log     string // the name on the disk, or "" if the contents are not stored
	logSize int64
	pending []byte // records that the disk has not accepted yet
	fresh   bool   // created during this boot, and the name may be unsynced
}

func logName(number uint64) string { return fmt.Sprintf("data %d", number) }

// DiskError converts an error of a [Disk] to the error that a guest sees.
func DiskError(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, syscall.ENOSPC):
		return syscall.ENOSPC
	}
	return syscall.EIO
}

func (n *Inode) record(kind byte, end int64, data []byte) {
	if n.log == "" {
		return
	}
	data = bytes.TrimRight(data, "\x00")
	b := le.AppendUint16(append(n.pending, kind), uint16(len(data)))
	b = le.AppendUint64(b, uint64(end))
	b = le.AppendUint64(b, uint64(n.ModTime))
	b = append(b, data...)
	n.pending = append(le.AppendUint32(b, crc32.ChecksumIEEE(b[len(n.pending):])), recordEnd)
}

func (n *Inode) recordWrite(p []byte, at int64) {
	var image [sectorSize]byte
	size := max(n.size, at+int64(len(p)))
	for len(p) > 0 && n.log != "" {
		start := at - at%sectorSize
		n.readPages(image[:], start)
		count := copy(image[at-start:], p)
		n.record(recordSector, min(start+sectorSize, size), image[:])
		p, at = p[count:], at+int64(count)
	}
}

func (n *Inode) flush() error {
	if len(n.pending) == 0 {
		return nil
	}
	disk := n.fs.disk
	if err := disk.Append(n.log, n.pending); err != nil {
		return DiskError(errors.Join(err, disk.Truncate(n.log, n.logSize)))
	}
	n.logSize += int64(len(n.pending))
	n.fs.used += int64(len(n.pending))
	n.pending = n.pending[:0]
	return nil
}

func (n *Inode) replay(log []byte) {
	n.logSize = int64(len(log))
	n.fs.used += n.logSize
	for len(log) >= recordHeader+recordTrailer {
		kind, body, end := log[0], recordHeader+int(le.Uint16(log[1:])), int64(le.Uint64(log[3:]))
		if kind != recordSector && kind != recordResize || body+recordTrailer > len(log) || end < 0 ||
			log[body+4] != recordEnd || le.Uint32(log[body:]) != crc32.ChecksumIEEE(log[:body]) {
			log = log[1:]
			continue
		}
		if kind == recordResize {
			n.resizePages(end)
		} else {
			var image [sectorSize]byte
			copy(image[:], log[recordHeader:body])
			size := max(n.size, end)
			n.writePages(image[:], (end-1)/sectorSize*sectorSize)
			n.size = size
		}
		n.ModTime = int64(le.Uint64(log[11:]))
		log = log[body+recordTrailer:]
	}
}

// Sync starts the disk syncs that make a file's contents, or a directory's entries, durable. It calls ticket once for
// each. Of the pages changed through mappings, it covers those between from and to.
func (n *Inode) Sync(from, to int64, ticket func() uint64) error {
	if n.stored() && n.Is(TypeDir) {
		n.fs.disk.SyncDir(ticket())
	}
	if n.log == "" {
		return nil
	}
	if err := cmp.Or(n.collect(from, min(to, n.size)), n.flush()); err != nil {
		return err
	}
	n.fs.disk.Sync(n.log, ticket())
	return nil
}

// SyncCreation starts to make a new file's name durable. The caller must call done if that succeeds.
func (n *Inode) SyncCreation(ticket func() uint64) (done func()) {
	if n.fresh {
		n.fs.disk.SyncDir(ticket())
	}
	return func() { n.fresh = false }
}

// SyncTree syncs a directory and all files under it.
func (n *Inode) SyncTree(ticket func() uint64) error {
	err := n.Sync(0, n.size, ticket)
	for _, name := range slices.Sorted(maps.Keys(n.children)) {
		if child := n.Child(name); child != nil && child.stored() {
			err = cmp.Or(err, child.SyncTree(ticket))
		}
	}
	return err
}
