package main

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"io/fs"
	"log"
	"os"
	"path/filepath"
	"slices"
)

// This file is a second way to store the log: a journal to which entries are appended, and a snapshot beside it. Its
// bugs show only if the power fails between two particular file operations.

const (
	journalFile  = "journal"
	snapshotFile = "snapshot.json"
	// headerSize is the size of a record's length and checksum.
	headerSize = 8
)

var (
	storageNames = flag.String("storage", "", `keep the log in a journal: "correct", or the name of a bug`)
	storages     toggles

	_                  = storages.add("correct", "no bug")
	termInPlace        = storages.add("term-in-place", "the term's file is truncated and then written")
	removeBeforeRename = storages.add("remove-before-rename", "a file is removed before its successor is renamed")
	staleTemporary     = storages.add("stale-temporary", "a temporary file that a crash has left behind is fatal")
	tornRecordFatal    = storages.add("torn-record-fatal", "a torn record at the end of the journal is fatal")
	tornRecordKept     = storages.add("torn-record-kept", "records are appended after a torn one")
	truncationInPlace  = storages.add("truncation-in-place", "a conflict empties the journal and writes it again")
	journalFirst       = storages.add("journal-first", "a compaction shortens the journal before it saves the snapshot")
	installEmptiesLog  = storages.add("install-empties-log", "the journal is emptied before a leader's snapshot is saved")
	snapshotUnsynced   = storages.add("snapshot-unsynced", "a snapshot is not synced before it is renamed")
)

// journaled is the log as the files hold it.
var journaled raftLog

type record struct {
	Index int   `json:"index"`
	Entry entry `json:"entry"`
}

// encodeRecords returns the records of a log's entries after an index.
func encodeRecords(l *raftLog, after int) (data []byte, err error) {
	for index := after + 1; index <= l.lastIndex(); index++ {
		body, err := json.Marshal(record{index, l.at(index)})
		if err != nil {
			return nil, err
		}
		data = binary.BigEndian.AppendUint32(data, uint32(len(body)))
		data = append(binary.BigEndian.AppendUint32(data, crc32.ChecksumIEEE(body)), body...)
	}
	return data, nil
}

// decodeRecords returns the intact records at the start of data, and their size.
func decodeRecords(data []byte) (records []record, size int) {
	for len(data)-size > headerSize {
		length, body := int(binary.BigEndian.Uint32(data[size:])), data[size+headerSize:]
		var r record
		if length > len(body) || crc32.ChecksumIEEE(body[:length]) != binary.BigEndian.Uint32(data[size+4:]) ||
			json.Unmarshal(body[:length], &r) != nil {
			break
		}
		records, size = append(records, r), size+headerSize+length
	}
	return records, size
}

func (n *node) loadJournal() error {
	if err := readFile(filepath.Join(n.dir, snapshotFile), &n.log.Snapshot); err != nil {
		return err
	}
	path := filepath.Join(n.dir, journalFile)
	data, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !readErrorIgnored.on {
		return err
	}
	records, size := decodeRecords(data)
	if size < len(data) && tornRecordFatal.on {
		return fmt.Errorf("%s is corrupt at offset %d", path, size)
	}
	var stored raftLog
	for i, r := range records {
		stored.Snapshot.Index, stored.Entries = r.Index-i-1, append(stored.Entries, r.Entry)
	}
	// Entries that do not continue the snapshot are from before it was installed.
	if s := n.log.Snapshot; stored.Snapshot.Index == s.Index || stored.term(s.Index) == s.Term {
		n.log.Entries = stored.after(s.Index)
	}
	journaled = raftLog{n.log.Snapshot, slices.Clone(n.log.Entries)}
	if tornRecordKept.on && size < len(data) {
		return nil
	}
	return n.rewriteJournal()
}

func (n *node) saveJournal() {
	if err := n.updateJournal(); err != nil {
		log.Fatalf("cannot save the log: %v", err)
	}
	journaled = raftLog{n.log.Snapshot, slices.Clone(n.log.Entries)}
}

func (n *node) updateJournal() error {
	path := filepath.Join(n.dir, journalFile)
	if n.log.Snapshot.Index != journaled.Snapshot.Index {
		installed := journaled.term(n.log.Snapshot.Index) != n.log.Snapshot.Term
		saveSnapshot := func() error { return replaceFile(filepath.Join(n.dir, snapshotFile), n.log.Snapshot) }
		if installed && installEmptiesLog.on || !installed && journalFirst.on {
			return errors.Join(n.rewriteJournal(), saveSnapshot())
		}
		if err := saveSnapshot(); err != nil {
			return err
		}
		return n.rewriteJournal()
	}
	common := n.log.Snapshot.Index
	for common < min(n.log.lastIndex(), journaled.lastIndex()) && n.log.at(common+1) == journaled.at(common+1) {
		common++
	}
	if common < journaled.lastIndex() && truncationInPlace.on {
		data, err := encodeRecords(&n.log, n.log.Snapshot.Index)
		return errors.Join(err, overwrite(path, data))
	}
	if common < journaled.lastIndex() {
		return n.rewriteJournal()
	}
	data, err := encodeRecords(&n.log, common)
	return errors.Join(err, writeSynced(path, os.O_APPEND, data))
}

func (n *node) rewriteJournal() error {
	data, err := encodeRecords(&n.log, n.log.Snapshot.Index)
	return errors.Join(err, replaceBytes(filepath.Join(n.dir, journalFile), data))
}

func overwrite(path string, data []byte) error { return writeSynced(path, os.O_TRUNC, data) }

func writeSynced(path string, mode int, data []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|mode, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(writeAndSync(f, data), f.Close())
}

func createTemporary(path string) (*os.File, error) {
	if staleTemporary.on {
		return os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	}
	return os.Create(path)
}
