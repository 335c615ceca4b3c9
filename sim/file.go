package sim

import (
	"errors"
	"io/fs"
	"slices"
	"time"

	"raftsim/internal/linux/fileop"
	"raftsim/raft/wal"
)

var (
	errNotBooting = errors.New("a process may read its disk only during boot")
	errLength     = errors.New("the truncation size must be between 0 and the file's length")
)

// file is what a disk holds of one file.
type file struct {
	// data is the file as the node sees it; its first durable bytes are sure to outlive a crash.
	data    []byte
	durable int
	// past are the file's states before cuts that may not be on the disk yet, oldest first; older is how
	// many came before those.
	past  []past
	older int
	// spoilt is true after a sync failed: the system takes what it could not write for written, so that later syncs save
	// nothing. rotten is true after a bit has flipped.
	spoilt, rotten bool
	// read is how many bytes were handed out, to boots above all: others may hold on to them.
	read int
	// handle is the latest that the node has opened, nil for none. The first is part of the file.
	handle *handle
	first  handle
	// last is when its latest sync ends, as far as it keeps no order with those of other files.
	last time.Duration
}

// past is a file before it was cut.
type past struct {
	data    []byte
	durable int
	// cut is the length it was cut to.
	cut int
}

// unsaved says whether a crash could take anything from the file.
func (f *file) unsaved() bool { return len(f.past) > 0 || len(f.data) > f.durable }

// version numbers the file's states from cut to cut.
func (f *file) version() int { return f.older + len(f.past) }

// settle makes durable the first n bytes of a version, and with them every cut that led to it.
func (f *file) settle(version, n int) {
	if version < f.older {
		return
	}
	if gone := version - f.older; gone > 0 {
		f.past = slices.Delete(f.past, 0, gone)
		f.older = version
	}
	for i := range f.past {
		p := &f.past[i]
		p.durable = max(p.durable, n)
		n = min(n, p.cut)
	}
	f.durable = max(f.durable, n)
}

// grow makes room for n more bytes in a file: a little if it may stay small, and by then what a
// segment of a log takes, so that a long one is copied seldom.
func (d *disk) grow(f *file, n int) {
	room := max(1024, 4*cap(f.data))
	if room > 1<<17 {
		room = 2 * cap(f.data)
	}
	if usual := d.longest + d.longest/8; usual >= len(f.data)+n {
		room = min(max(1024, 16*cap(f.data)), usual)
	}
	old := f.data
	f.data = append(d.memory.take(len(f.data)+n, room), old...)
	if f.alone() {
		d.memory.give(old)
	}
}

// alone says whether nobody but the file has its bytes.
func (f *file) alone() bool { return f.read == 0 && f.version() == 0 }

// spares is memory that files have had and need no longer, for others to come: most files live shortly.
type spares struct {
	pieces [][]byte
	more   *Memory
}

// mostSpares is how many pieces are kept.
const mostSpares = 8

// take returns no bytes, with room for at least so many: the largest piece, or a new one with more room.
func (s *spares) take(least, room int) []byte {
	largest := -1
	for i, b := range s.pieces {
		if cap(b) >= least && (largest < 0 || cap(b) > cap(s.pieces[largest])) {
			largest = i
		}
	}
	if largest < 0 {
		return s.more.File(max(least, room))
	}
	b := s.pieces[largest]
	s.pieces = slices.Delete(s.pieces, largest, largest+1)
	return b
}

// give keeps memory that nobody has any more.
func (s *spares) give(b []byte) {
	if s.pieces == nil {
		s.pieces = make([][]byte, 0, mostSpares)
	}
	if cap(b) > 0 && len(s.pieces) < mostSpares {
		s.pieces = append(s.pieces, b[:0])
	}
}

// truncate cuts the file. The bytes that it loses stay as they are, for whoever shares them.
func (f *file) truncate(n int) {
	f.past = append(f.past, past{data: f.data, durable: f.durable, cut: n})
	f.data = f.data[:n:n]
	f.durable = min(f.durable, n)
}

// handle is an open file.
type handle struct {
	disk *disk
	file *file
	name string
	// epoch is the node's epoch in which the file was opened.
	epoch  uint32
	closed bool
}

var _ wal.File = (*handle)(nil)

// Append implements [wal.File].
func (h *handle) Append(p []byte) error {
	if h.void() {
		return h.disk.fault("append", h.name, fs.ErrClosed)
	}
	f := h.file
	if h.disk.intercepts() {
		if err := h.interceptAppend(p); err != nil {
			return err
		}
	}
	if h.disk.spec.Full {
		return h.appendFull(p)
	}
	if cap(f.data)-len(f.data) < len(p) {
		h.disk.grow(f, len(p))
	}
	f.data = append(f.data, p...)
	return nil
}

// appendFull is an append to a disk that is full: a part of it, which is drawn, still finds room.
func (h *handle) appendFull(p []byte) error {
	f, room := h.file, int(h.disk.node.Draw("full append", uint64(len(p))+1))
	f.data = append(f.data[:len(f.data):len(f.data)], p[:room]...)
	return h.disk.failed("append", h.name, ErrDiskFull)
}

// Truncate implements [wal.File].
func (h *handle) Truncate(n int64) error {
	if h.void() {
		return h.disk.fault("truncate", h.name, fs.ErrClosed)
	}
	size := int64(len(h.file.data))
	if n < 0 || n > size {
		return h.disk.fault("truncate", h.name, errLength)
	}
	if n < size {
		if h.disk.fails(fileop.Truncate, h.name, int(n)) {
			return h.disk.failed("truncate", h.name, ErrDiskWrite)
		}
		h.file.truncate(int(n))
	}
	return nil
}

// Sync implements [wal.File].
func (h *handle) Sync(t wal.SyncTicket) {
	var err error
	if h.void() {
		err = h.disk.fault("sync", h.name, fs.ErrClosed)
	}
	h.disk.nextSyncFails = err == nil && h.disk.fails(fileop.Sync, h.name, 0)
	h.disk.begin(t, h.file, h.file.version(), len(h.file.data), err)
}

// Close implements [wal.File].
func (h *handle) Close() error {
	if h.void() {
		return h.disk.fault("close", h.name, fs.ErrClosed)
	}
	h.closed = true
	h.disk.longest = max(h.disk.longest, len(h.file.data))
	return nil
}

func (h *handle) void() bool { return h.closed || h.epoch != h.disk.node.epoch }
