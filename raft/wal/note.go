package wal

import (
	"encoding/binary"
	"fmt"
	"math"
)

// position is a place in the log's files, which only grows: what is before it was durable once.
type position struct {
	segment uint64
	offset  int64
}

func (p position) before(q position) bool {
	return p.segment < q.segment || p.segment == q.segment && p.offset < q.offset
}

// LostError reports that previously durable data is missing: files were deleted, truncated or restored from an older
// copy, or the disk lied about a sync. The log has not been modified.
type LostError struct {
	// Reason describes the missing data.
	Reason string
}

func (e *LostError) Error() string { return "wal: " + e.Reason }

// disowned is the note of a log that is not to be opened again.
var disowned = position{segment: math.MaxUint64}

// checkNote holds a log to what was noted of it. The log ends at that place, and torn is what follows there, nil for nothing.
func checkNote(fs FS, end position, torn *Torn) error {
	n, ok := fs.(Noter)
	if !ok {
		return nil
	}
	p, err := n.Noted()
	if err != nil {
		return fmt.Errorf("wal: cannot read the log's durable position: check the disk: %w", err)
	}
	switch at := decodeNote(p); {
	case at == disowned:
		return &LostError{"the log had lost entries when it was last used"}
	case !end.before(at):
		return nil
	case torn != nil && at.segment == end.segment && at.offset <= end.offset+torn.Bytes:
		return &CorruptError{File: torn.File, Offset: torn.Offset,
			Reason: fmt.Sprintf("the frame's checksum does not match, "+
				"although log.end records that everything before byte %d had been synced", at.offset)}
	case end.segment == 0:
		return &LostError{fmt.Sprintf("there is no log, and it had reached %s", segmentName(at.segment))}
	default:
		return &LostError{fmt.Sprintf("the log ends at byte %d of %s, and was durable up to byte %d of %s",
			end.offset, segmentName(end.segment), at.offset, segmentName(at.segment))}
	}
}

// note notes that all that was handed to the file is durable.
func (l *Log) note() {
	if l.notes == nil {
		return
	}
	at := position{l.segment, l.size}
	if l.create {
		at = position{l.segment - 1, l.previous}
	}
	encodeNote(&l.noted, at)
	l.notes.Note(l.noted[:])
}

// Disown marks the log as missing acknowledged entries, so that [Open] rejects it from now on.
func (l *Log) Disown() {
	if l.notes == nil {
		return
	}
	encodeNote(&l.noted, disowned)
	l.notes.Note(l.noted[:])
	l.notes = nil
}

func encodeNote(b *[NoteBytes]byte, at position) {
	binary.LittleEndian.PutUint64(b[:], formatVersion)
	binary.LittleEndian.PutUint64(b[8:], at.segment)
	binary.LittleEndian.PutUint64(b[16:], uint64(at.offset))
}

// decodeNote reads a note; one of another version says nothing.
func decodeNote(b []byte) position {
	if len(b) != NoteBytes || binary.LittleEndian.Uint64(b) != formatVersion {
		return position{}
	}
	return position{binary.LittleEndian.Uint64(b[8:]), int64(binary.LittleEndian.Uint64(b[16:]))}
}
