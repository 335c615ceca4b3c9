package wal

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"raftsim/raft/raftdef"
)

// Recovered is the state that [Open] read from disk.
type Recovered struct {
	// Birth is the bootstrap record, or [Options].Birth if the log was empty.
	Birth raftdef.Birth
	// HardState is the latest one saved; zero when there is none.
	HardState raftdef.HardState
	// Base and BaseTerm identify the last compacted entry, or are 0.
	Base     raftdef.Index
	BaseTerm raftdef.Term
	// Entries is the contiguous log after Base. Entry data aliases the file contents and must not be modified.
	Entries []raftdef.Entry
	// Torn describes the truncated tail, or is nil.
	Torn *Torn
}

// Torn describes an incomplete tail that a crash left and Open truncated.
type Torn struct {
	// File is the name of the segment.
	File string
	// Offset is the segment's length after truncation, in bytes.
	Offset int64
	// Bytes is the number of bytes removed.
	Bytes int64
}

// CorruptError reports corruption that a crash cannot explain. The log has not been modified.
type CorruptError struct {
	// File is the segment's name.
	File string
	// Offset is the byte offset of the first invalid frame, or the segment's length if a record is missing.
	Offset int64
	// Reason describes the corruption and the evidence.
	Reason string
}

// Error describes the corruption, its location and how to recover.
func (e *CorruptError) Error() string {
	return fmt.Sprintf("wal: %s is corrupt at byte %d: %s: restore an intact copy of the file, "+
		"or wipe this node and add it to the cluster again", e.File, e.Offset, e.Reason)
}

// Open recovers a log and prepares it for writing; the log never reads again. An empty directory yields an empty log. A
// torn tail is truncated and reported. Other corruption returns a [*CorruptError]. If the FS is a [Noter], missing
// durable data returns a [*LostError]. See the package documentation.
//
// Files ending in .snap or .snap.tmp are ignored, and any other foreign file is an error. If the log lacks the last
// entry of the newest snapshot, a crash interrupted [Log.Rebase], and the snapshot replaces the log. A log that starts
// after the snapshot or lacks its term is corrupt.
//
// The recovered state survives another crash. If recovery changed the log, a sync is in flight when Open returns.
func Open(fs FS, o Options) (*Log, Recovered, error) {
	if o.SegmentBytes == 0 {
		o.SegmentBytes = DefaultSegmentBytes
	}
	if o.SegmentBytes < 1 || o.SegmentBytes > 1<<30 {
		return nil, Recovered{}, fmt.Errorf("wal: SegmentBytes is %d: give 1 to %d, or 0 for %d",
			o.SegmentBytes, 1<<30, DefaultSegmentBytes)
	}
	r, last, removed, err := readAll(fs, &o)
	if err != nil {
		return nil, Recovered{}, err
	}
	if fs, ok := fs.(Rewriter); ok && last > 0 {
		// The sync of the last batch may have failed; that of each before it has not, or there would be no later one.
		if err := fs.Rewrite(segmentName(last), r.mark); err != nil {
			return nil, Recovered{}, fmt.Errorf("wal: cannot rewrite %s to make it durable: check the disk: %w",
				segmentName(last), err)
		}
	}
	// All is well: from here on things are altered.
	l := &Log{fs: fs, segmentBytes: o.SegmentBytes, mutableVote: o.MutableVote, segment: max(last, 1)}
	l.notes, _ = fs.(Noter)
	if last == 0 {
		r.segments = append(r.segments, segmentAfter(1, 0))
		err = l.createSegment()
	} else {
		err = l.openSegment(&r)
		l.note()
	}
	if err == nil {
		err = l.goOn(&r, &o)
	}
	for _, name := range removed { // once more: a crash brought the name back
		if err == nil {
			err = fs.Remove(name)
		}
	}
	if err != nil {
		return nil, Recovered{}, err
	}
	return l, r.out, nil
}

// Read is like [Open] but modifies nothing. With a [*LostError], it also returns the remaining contents.
func Read(fs FS, o Options) (Recovered, error) {
	r, _, _, err := readAll(fs, &o)
	if lost := (*LostError)(nil); err != nil && !errors.As(err, &lost) {
		return Recovered{}, err
	}
	if snapshot := (base{o.SnapshotIndex, o.SnapshotTerm}); !r.holds(snapshot) {
		r.out.Base, r.out.BaseTerm, r.out.Entries = snapshot.index, snapshot.term, nil
	}
	return r.out, err
}

// readAll reads all segments. last is the number of the newest, 0 for none, and removed are names that a crash has brought back.
func readAll(fs FS, o *Options) (r replay, last uint64, removed []string, err error) {
	first, last, removed, err := segments(fs)
	if err != nil {
		return r, 0, nil, err
	}
	r.segment, r.entries = max(last, 1), o.Room[:0]
	r.mutableVote = o.MutableVote
	for n := first; n <= last && last > 0; n++ {
		data, err := fs.ReadFile(segmentName(n))
		if err != nil {
			return r, 0, nil, fmt.Errorf("wal: %s could not be read: check the disk: %w", segmentName(n), err)
		}
		if err := r.read(n, data, n == last); err != nil {
			return r, 0, nil, err
		}
	}
	if err := r.end(o); err != nil {
		return r, 0, nil, err
	}
	return r, last, removed, checkNote(fs, position{last, r.size}, r.out.Torn)
}

// openSegment opens the newest segment to be written.
func (l *Log) openSegment(r *replay) error {
	l.size, l.previous = r.size, r.previous
	name := segmentName(l.segment)
	var err error
	if l.file, err = l.fs.Open(name); err != nil {
		return fmt.Errorf("wal: %s could not be opened: check the disk: %w", name, err)
	}
	if r.out.Torn != nil {
		if err := l.file.Truncate(l.size); err != nil {
			return fmt.Errorf("wal: %s could not be cut to %d bytes: check the disk: %w", name, l.size, err)
		}
		// Nothing is appended before the cut is durable, so that what was cut never comes back amid new frames.
		l.syncFile()
	}
	return nil
}

// goOn readies the log to go on from what was found, and writes what has to be there before anything else.
func (l *Log) goOn(r *replay, o *Options) error {
	out := &r.out
	l.birth, l.hard, l.base, l.segments = out.Birth, out.HardState, r.base, r.segments
	l.lastIndex, l.lastTerm = out.Base, out.BaseTerm
	if n := len(out.Entries); n > 0 {
		l.lastIndex, l.lastTerm = out.Entries[n-1].Index, out.Entries[n-1].Term
	}
	born := l.birth.Incarnation == 0 && o.Birth.Incarnation != 0
	if born {
		l.birth, out.Birth = o.Birth, o.Birth
	}
	if l.size > 0 || born { // what begins a segment says all of it by itself
		l.complete(r.said)
	}
	if snapshot := (base{o.SnapshotIndex, o.SnapshotTerm}); !r.holds(snapshot) {
		out.Base, out.BaseTerm, out.Entries = snapshot.index, snapshot.term, nil
		if err := l.Rebase(snapshot.index, snapshot.term); err != nil {
			return err
		}
	}
	if len(l.buf) > 0 && l.idle() {
		l.flush()
	}
	return l.err
}

// complete has the present segment say what it does not say yet: a crash came when it was begun, or there is news.
func (l *Log) complete(said said) {
	before := !said.before && l.segment > 1
	birth := !said.birth && l.birth.Incarnation != 0
	hard := !said.hard && l.hard != (raftdef.HardState{})
	base := !said.base && l.base.index != 0
	if !before && !birth && !hard && !base {
		return
	}
	if l.size == 0 || l.size >= l.segmentBytes {
		l.begin() // a segment, which says all of it
		return
	}
	if before {
		l.writeBefore()
	}
	if birth {
		l.writeBirth()
	}
	if hard {
		l.writeHardState()
	}
	if base {
		l.writeBase(baseKeeps)
	}
}

const (
	segmentSuffix = ".wal"
	segmentDigits = 20 // of the largest uint64
)

// segmentName is the file name of a segment. Names sort as the numbers do.
func segmentName(n uint64) string { return Numbered(n, segmentSuffix) }

// Numbered returns a file name made of a number and a suffix. The number is padded to 20 digits so that names sort
// numerically.
func Numbered(n uint64, suffix string) string {
	name := append(make([]byte, 0, 32), "00000000000000000000"...)
	for at := segmentDigits - 1; n > 0; at, n = at-1, n/10 {
		name[at] += byte(n % 10)
	}
	return string(append(name, suffix...))
}

// segmentNumber is the inverse of segmentName.
func segmentNumber(name string) (uint64, bool) {
	if len(name) != segmentDigits+len(segmentSuffix) {
		return 0, false
	}
	n, err := strconv.ParseUint(name[:segmentDigits], 10, 64)
	return n, err == nil && name[segmentDigits:] == segmentSuffix
}

// segments finds the segments that make the log: those up to the newest without a gap. What is before a gap was removed, and
// a crash brought the name back. last is 0 when there are none.
func segments(fs FS) (first, last uint64, removed []string, err error) {
	names, err := fs.List()
	if err != nil {
		return 0, 0, nil, fmt.Errorf("wal: the log directory could not be listed: check the disk: %w", err)
	}
	for _, name := range names {
		if strings.HasSuffix(name, ".snap") || strings.HasSuffix(name, ".snap.tmp") {
			continue
		}
		n, ok := segmentNumber(name)
		if !ok || n == 0 {
			return 0, 0, nil, fmt.Errorf("wal: %q in the log directory is not a segment: move it elsewhere", name)
		}
		if n != last+1 || last == 0 {
			for ; last != 0 && first <= last; first++ {
				removed = append(removed, segmentName(first))
			}
			first = n
		}
		last = n
	}
	return first, last, removed, nil
}
