//go:build ignore

// A log for the adapter in docs/go-core.md. It has a bug, which that page finds.

package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"

	"raftsim/raft"
	"raftsim/raft/wal"
	"raftsim/scenarios/subject"
)

func init() { underTest.Storage = openJournal }

const (
	journalName                = "journal"
	dirTicket   wal.SyncTicket = 0 // the tickets of writes start at 1
)

// journal is an append-only file of writes.
type journal struct {
	file    wal.File
	linked  bool // the file's directory entry is durable
	durable raft.Ticket
	latest  raft.Index // of the latest snapshot
}

func openJournal(disk wal.FS, birth raft.Birth) (subject.Storage, *subject.Found, error) {
	open := disk.Open
	data, err := disk.ReadFile(journalName)
	if errors.Is(err, fs.ErrNotExist) {
		open = disk.Create
	} else if err != nil {
		return nil, nil, err
	}
	file, err := open(journalName)
	if err != nil {
		return nil, nil, err
	}
	// A core with membership changes must also store birth, which holds the node's identity.
	found := &subject.Found{Born: birth}
	if err := file.Truncate(replay(data, found)); err != nil {
		return nil, nil, err
	}
	disk.SyncDir(dirTicket)
	return &journal{file: file}, found, nil
}

// replay loads the writes up to the first torn one, and returns their length.
func replay(data []byte, found *subject.Found) (length int64) {
	first := raft.Index(1)
	for line := range bytes.Lines(data) {
		var w subject.Write
		if !bytes.HasSuffix(line, []byte("\n")) || json.Unmarshal(line, &w) != nil {
			break
		}
		found.Term = w.Term
		found.Vote = w.Vote
		found.Commit = w.Commit
		if w.Snapshot != nil { // a leader's snapshot replaces the log
			found.Snapshot, found.Entries, first = w.Snapshot, nil, w.Snapshot.Index+1
		}
		if w.Cut != 0 {
			found.Entries = found.Entries[:w.Cut-first]
		}
		if len(w.Entries) > 0 {
			found.Entries = append(found.Entries[:w.Entries[0].Index-first], w.Entries...)
		}
		length += int64(len(line))
	}
	return length
}

// Save starts a write. It does not wait for the disk.
func (j *journal) Save(w *subject.Write) error {
	line, err := json.Marshal(w)
	if err != nil {
		return err
	}
	if err := j.file.Append(append(line, '\n')); err != nil {
		return err
	}
	j.file.Sync(wal.SyncTicket(w.Ticket))
	return nil
}

// Synced is called when a sync ends. It returns the last durable write.
func (j *journal) Synced(ticket wal.SyncTicket, err error) (raft.Ticket, error) {
	if err != nil {
		return 0, err
	}
	j.linked = j.linked || ticket == dirTicket
	j.durable = max(j.durable, raft.Ticket(ticket))
	if !j.linked {
		return 0, nil
	}
	return j.durable, nil
}

// Compact need not store the node's own snapshot, because the journal keeps every entry.
func (j *journal) Compact(s *subject.Snapshot, _ raft.Index, _ raft.Term) error {
	j.latest = s.Index
	return nil
}

// Latest returns the index up to which the core may drop its entries.
func (j *journal) Latest() raft.Index { return j.latest }
