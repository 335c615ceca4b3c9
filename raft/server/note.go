package server

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io/fs"
	"os"
	"time"

	"raftsim/raft/wal"
)

// notes is the file of a node's note, which says how far its log was durable: see [wal.Noter]. It lies beside the log's folder, so that
// whatever becomes of the folder, the note stays. It has two sectors, each with a note and a number, and the later one counts: a write
// that is torn leaves the other.
//
//	bytes 0 to 3    CRC32C of what follows
//	bytes 8 to 15   number
//	bytes 16 to 39  note
type notes struct {
	file   *os.File
	number uint64
	last   []byte
	pushed time.Time
}

const (
	noteSector = 512
	noteRecord = 16 + wal.NoteBytes
	// noteEvery is how often the system is asked to start writing the note. Until it has, a power failure leaves an earlier one.
	noteEvery = 20 * time.Millisecond
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// openNotes opens the file, or makes one of zeros, which say nothing.
func openNotes(path string) (*notes, error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		err = writeFile(path, make([]byte, 2*noteSector))
	}
	if err != nil {
		return nil, err
	}
	n := parseNotes(text)
	n.file, err = os.OpenFile(path, os.O_WRONLY, 0)
	return n, err
}

// parseNotes finds the latest valid note in the contents of the file.
func parseNotes(text []byte) *notes {
	n := &notes{}
	for ; len(text) >= noteSector; text = text[noteSector:] {
		number := binary.LittleEndian.Uint64(text[8:])
		if number > n.number && crc32.Checksum(text[4:noteRecord], castagnoli) == binary.LittleEndian.Uint32(text) {
			n.number, n.last = number, text[16:noteRecord:noteRecord]
		}
	}
	return n
}

// write replaces the older note. What fails leaves the node with a note that is behind, which is safe.
func (n *notes) write(p [wal.NoteBytes]byte) {
	n.number++
	var b [noteRecord]byte
	binary.LittleEndian.PutUint64(b[8:], n.number)
	copy(b[16:], p[:])
	binary.LittleEndian.PutUint32(b[:], crc32.Checksum(b[4:], castagnoli))
	if _, err := n.file.WriteAt(b[:], int64(n.number%2)*noteSector); err != nil {
		return
	}
	if now := time.Now(); now.Sub(n.pushed) >= noteEvery {
		n.pushed = now
		startWriting(n.file)
	}
}

// Note implements [wal.Noter].
func (d *disk) Note(p []byte) {
	if d.notes != nil {
		note := [wal.NoteBytes]byte(p)
		d.log.do(func() { d.notes.write(note) })
	}
}

// Noted implements [wal.Noter].
func (d *disk) Noted() ([]byte, error) {
	if d.notes == nil {
		return nil, nil
	}
	return d.notes.last, nil
}
