package wasi

import (
	"cmp"
	"encoding/binary"
	"io"
	"math"
	"time"
)

func (i *instance) fdClose(a []uint64) Errno {
	d := i.descriptor(a[0])
	if d == nil {
		return BadFile
	}
	i.open[uint32(a[0])] = nil
	var err error
	if d.kind == ofTree && d.writes {
		err = d.file.inode.AdmitClose()
	}
	return cmp.Or(d.close(), errnoOf(err))
}

func (i *instance) fdRenumber(a []uint64) Errno {
	d, replaced := i.descriptor(a[0]), i.descriptor(a[1])
	switch {
	case d == nil || replaced == nil:
		return BadFile
	case d == replaced:
		return Success
	}
	i.open[uint32(a[1])], i.open[uint32(a[0])] = d, nil
	return replaced.close()
}

// Types of files, as WASI numbers them.
const (
	typeCharacters = 2
	typeFolder     = 3
	typeRegular    = 4
	typeStream     = 6
	typeLink       = 7
)

func (i *instance) typeOf(d *descriptor) byte {
	switch {
	case d.kind == ofTree:
		return d.file.wasiType()
	case d.kind == stdin && i.start.Stream:
		return typeStream
	}
	return typeCharacters
}

// Rights of a descriptor: what a program may do with it. Programs read from them what a file was opened for, and whether it is a
// terminal, which cannot seek.
const (
	rightRead  = 1 << 1
	rightSeek  = 1 << 2
	rightTell  = 1 << 5
	rightWrite = 1 << 6
	allRights  = 1<<30 - 1
)

func (i *instance) fdStatGet(a []uint64) Errno {
	d, p := i.descriptor(a[0]), i.at(a[1], 24)
	switch {
	case d == nil:
		return BadFile
	case p == nil:
		return Fault
	}
	clear(p)
	rights := uint64(allRights)
	if !d.reads {
		rights &^= rightRead
	}
	if !d.writes && d.preopened == "" && !(d.kind == ofTree && d.file.IsDir()) {
		rights &^= rightWrite
	}
	if d.kind != ofTree {
		rights &^= rightSeek | rightTell
	}
	p[0] = i.typeOf(d)
	binary.LittleEndian.PutUint16(p[2:], d.flags)
	binary.LittleEndian.PutUint64(p[8:], rights)
	binary.LittleEndian.PutUint64(p[16:], allRights)
	return Success
}

func (i *instance) fdStatSetFlags(a []uint64) Errno {
	d := i.descriptor(a[0])
	if d == nil {
		return BadFile
	}
	d.flags = uint16(a[1]) | d.flags&(flagSync|flagDataSync) // as with fcntl, these cannot be cleared
	return Success
}

func (i *instance) fdPrestatGet(a []uint64) Errno {
	d := i.descriptor(a[0])
	if d == nil || d.preopened == "" {
		return BadFile
	}
	return i.put64(a[1], uint64(len(d.preopened))<<32)
}

func (i *instance) fdPrestatDirName(a []uint64) Errno {
	d := i.descriptor(a[0])
	if d == nil || d.preopened == "" {
		return BadFile
	}
	if uint32(a[2]) < uint32(len(d.preopened)) {
		return NameTooLong
	}
	p := i.at(a[1], uint32(len(d.preopened)))
	if p == nil {
		return Fault
	}
	copy(p, d.preopened)
	return Success
}

// ---- reading and writing ----

// parts calls f with each buffer of a list in the program's memory, until f returns less than it was given, or an error.
func (i *instance) parts(list, n uint64, done uint64, f func(p []byte) (int, Errno)) Errno {
	if uint32(n) > 1<<20 {
		return Invalid
	}
	total := uint32(0)
	for k := range uint32(n) {
		v := i.at(list+uint64(k)*8, 8)
		if v == nil {
			return Fault
		}
		size := binary.LittleEndian.Uint32(v[4:])
		p := i.at(uint64(binary.LittleEndian.Uint32(v)), size)
		if p == nil && size > 0 {
			return Fault
		}
		if size == 0 {
			continue
		}
		got, e := f(p)
		total += uint32(got)
		if e != Success {
			if total == 0 {
				return e
			}
			break
		}
		if got < len(p) {
			break
		}
	}
	return i.put32(done, total)
}

func (i *instance) fdRead(a []uint64) Errno {
	d := i.descriptor(a[0])
	switch {
	case d == nil || !d.reads:
		return BadFile
	case d.kind != ofTree:
		return i.readStdin(d, a)
	case d.file.IsDir():
		return IsDirectory
	}
	return i.parts(a[1], a[2], a[3], func(p []byte) (int, Errno) {
		n, e := i.start.Files.ReadAt(d.file, p, d.at)
		d.at += int64(n)
		return n, e
	})
}

// readStdin waits for input unless the descriptor is non-blocking.
func (i *instance) readStdin(d *descriptor, a []uint64) Errno {
	for {
		e := i.parts(a[1], a[2], a[3], i.world.Read)
		if e != Again || d.flags&flagNonblock != 0 {
			return e
		}
		i.world.Wait(Forever, true)
	}
}

// written completes a write that ended with e: it updates the modification time and honors O_SYNC and O_DSYNC.
func (i *instance) written(d *descriptor, e Errno) Errno {
	if d.kind != ofTree {
		return e
	}
	if i.touch(e, d.file) == Success && d.flags&(flagSync|flagDataSync) != 0 {
		return i.start.Files.Sync(d.file)
	}
	return e
}

// touch updates the modification time of files if e is Success, and returns e.
func (i *instance) touch(e Errno, files ...*File) Errno {
	if e == Success {
		for _, f := range files {
			f.Modified = i.world.Clock(true)
		}
	}
	return e
}

func (i *instance) fdPread(a []uint64) Errno {
	d, e := i.fileAt(a[0])
	at := int64(a[3])
	switch {
	case e != Success:
		return e
	case !d.reads:
		return BadFile
	case d.file.IsDir():
		return IsDirectory
	case at < 0:
		return Invalid
	}
	return i.parts(a[1], a[2], a[4], func(p []byte) (int, Errno) {
		n, e := i.start.Files.ReadAt(d.file, p, at)
		at += int64(n)
		return n, e
	})
}

func (i *instance) fdWrite(a []uint64) Errno {
	d := i.descriptor(a[0])
	if d == nil || !d.writes {
		return BadFile
	}
	before := d.at
	e := i.parts(a[1], a[2], a[3], func(p []byte) (int, Errno) {
		if d.kind != ofTree {
			if e := i.world.Write(d.kind == stderr, p); e != Success {
				return 0, e
			}
			return len(p), Success
		}
		if d.flags&flagAppend != 0 {
			size, e := i.start.Files.Size(d.file)
			if e != Success {
				return 0, e
			}
			d.at = size
		}
		n, e := i.start.Files.write(d.file, p, d.at)
		d.at += int64(n)
		return n, e
	})
	e = i.written(d, e)
	if e != Success { // as on Linux, even if only the sync of the data has failed
		d.at = before
	}
	return e
}

func (i *instance) fdPwrite(a []uint64) Errno {
	d, e := i.fileAt(a[0])
	at := int64(a[3])
	switch {
	case e != Success:
		return e
	case !d.writes:
		return BadFile
	case at < 0:
		return Invalid
	}
	e = i.parts(a[1], a[2], a[4], func(p []byte) (int, Errno) {
		n, e := i.start.Files.write(d.file, p, at)
		at += int64(n)
		return n, e
	})
	return i.written(d, e)
}

func (i *instance) fdSeek(a []uint64) Errno {
	d := i.descriptor(a[0])
	switch {
	case d == nil:
		return BadFile
	case d.kind != ofTree || d.file.IsDir():
		return IllegalSeek
	}
	from := int64(0)
	switch uint32(a[2]) {
	case io.SeekStart:
	case io.SeekCurrent:
		from = d.at
	case io.SeekEnd:
		size, e := i.start.Files.Size(d.file)
		if e != Success {
			return e
		}
		from = size
	default:
		return Invalid
	}
	if by := int64(a[1]); by > math.MaxInt64-from || from+by < 0 {
		return Invalid
	}
	d.at = from + int64(a[1])
	return i.put64(a[3], uint64(d.at))
}

func (i *instance) fdTell(a []uint64) Errno {
	d := i.descriptor(a[0])
	switch {
	case d == nil:
		return BadFile
	case d.kind != ofTree || d.file.IsDir():
		return IllegalSeek
	}
	return i.put64(a[1], uint64(d.at))
}

func (i *instance) fdSync(a []uint64) Errno {
	d, e := i.fileAt(a[0])
	if e != Success {
		return e
	}
	return i.start.Files.Sync(d.file)
}

// ---- files ----

func (i *instance) fdAllocate(a []uint64) Errno {
	d, e := i.fileAt(a[0])
	if e != Success {
		return e
	}
	if a[1] > mostBytes || a[2] > mostBytes {
		return TooBig
	}
	if _, e := i.start.Files.Size(d.file); e != Success {
		return e
	}
	err := d.file.inode.Fallocate(int64(a[1]), int64(a[1]+a[2]), func(size int64) error {
		e = i.touch(i.start.Files.Resize(d.file, size), d.file)
		return nil
	})
	return cmp.Or(errnoOf(err), e)
}

func (i *instance) fdFilestatGet(a []uint64) Errno {
	d := i.descriptor(a[0])
	if d == nil {
		return BadFile
	}
	if d.kind == ofTree {
		return i.putStat(a[1], d.file)
	}
	p := i.at(a[1], 64)
	if p == nil {
		return Fault
	}
	clear(p)
	p[16] = i.typeOf(d)
	return Success
}

func (i *instance) fdFilestatSetSize(a []uint64) Errno {
	d, e := i.fileAt(a[0])
	switch {
	case e != Success:
		return e
	case !d.writes:
		return BadFile
	case a[1] > mostBytes:
		return TooBig
	}
	return i.written(d, i.start.Files.Resize(d.file, int64(a[1])))
}

func (i *instance) fdFilestatSetTimes(a []uint64) Errno {
	d, e := i.fileAt(a[0])
	if e != Success {
		return e
	}
	return i.setTimes(d.file, a[1], a[2], a[3])
}

// Flags for the times of a file.
const (
	accessed, accessedNow = 1, 2
	modified, modifiedNow = 4, 8
)

func (i *instance) setTimes(f *File, access, modify, flags uint64) Errno {
	switch {
	case flags&modifiedNow != 0:
		f.Modified = i.world.Clock(true)
	case flags&modified != 0:
		f.Modified = time.Duration(modify)
	}
	return Success // when a file was last read nobody keeps
}

// putStat writes what there is to know of a file.
func (i *instance) putStat(address uint64, f *File) Errno {
	size, e := i.start.Files.Size(f)
	if e != Success {
		return e
	}
	p := i.at(address, 64)
	if p == nil {
		return Fault
	}
	clear(p)
	binary.LittleEndian.PutUint64(p, 1)
	binary.LittleEndian.PutUint64(p[8:], f.inode.Number)
	p[16] = f.wasiType()
	binary.LittleEndian.PutUint64(p[24:], uint64(f.inode.Links))
	binary.LittleEndian.PutUint64(p[32:], uint64(size))
	for at := 40; at < 64; at += 8 {
		binary.LittleEndian.PutUint64(p[at:], uint64(f.Modified))
	}
	return Success
}

// fdReaddir writes as many entries of a folder as there is room for, from one on; the last may be cut off, which tells the program
// that there are more.
func (i *instance) fdReaddir(a []uint64) Errno {
	d, e := i.fileAt(a[0])
	switch {
	case e != Success:
		return e
	case !d.file.IsDir():
		return NotDirectory
	}
	room, from := i.at(a[1], uint32(a[2])), a[3]
	if room == nil {
		return Fault
	}
	if from == 0 || d.listing == nil {
		if err := d.file.inode.AdmitListing(); err != nil {
			return errnoOf(err)
		}
		names, err := d.file.inode.Listing()
		if err != nil {
			return errnoOf(err)
		}
		d.listing = d.file.entries(append([]string{".", ".."}, names...))
	}
	used := 0
	for k := from; k < uint64(len(d.listing)) && used < len(room); k++ {
		entry := &d.listing[k]
		var head [24]byte
		binary.LittleEndian.PutUint64(head[:], k+1)
		binary.LittleEndian.PutUint64(head[8:], entry.File.inode.Number)
		binary.LittleEndian.PutUint32(head[16:], uint32(len(entry.Name)))
		head[20] = entry.File.wasiType()
		used += copy(room[used:], head[:])
		used += copy(room[used:], entry.Name)
	}
	return i.put32(a[4], uint32(used))
}
