package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"log"
	"os"
	"path/filepath"
	"sync"

	"github.com/hashicorp/raft"
)

// journal makes the library's in-memory log and stable store durable. Each change is a line with a checksum. The file
// never shrinks, so a real application would use a store such as raft-boltdb.
type journal struct {
	*raft.InmemStore
	mu   sync.Mutex
	file *os.File
}

type record struct {
	Op       string
	Entries  []*raft.Log `json:",omitempty"`
	Key      []byte      `json:",omitempty"`
	Value    []byte      `json:",omitempty"`
	Number   uint64      `json:",omitempty"`
	Min, Max uint64      `json:",omitempty"`
}

func checksum(data []byte) []byte { return fmt.Appendf(nil, "%08x", crc32.ChecksumIEEE(data)) }

func openJournal(dir string) (*journal, error) {
	file, err := os.OpenFile(filepath.Join(dir, "journal"), os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return nil, err
	}
	data, err := io.ReadAll(file)
	if err != nil {
		return nil, err
	}
	j, intact := &journal{InmemStore: raft.NewInmemStore(), file: file}, 0
	for line := range bytes.Lines(data) {
		sum, text, _ := bytes.Cut(line, []byte(" "))
		if !bytes.Equal(sum, checksum(text)) {
			break // a crash has torn the last line
		}
		var r record
		if err := json.Unmarshal(text, &r); err != nil {
			return nil, err
		}
		if err := j.apply(r); err != nil {
			return nil, err
		}
		intact += len(line)
	}
	parent, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	return j, errors.Join(file.Truncate(int64(intact)), file.Sync(), parent.Sync(), parent.Close())
}

func (j *journal) apply(r record) error {
	switch r.Op {
	case "append":
		return j.InmemStore.StoreLogs(r.Entries)
	case "delete":
		// The library compacts an empty log from index 0, after which InmemStore reports a last index of 2^64-1.
		return j.InmemStore.DeleteRange(max(r.Min, 1), r.Max)
	case "set":
		return j.InmemStore.Set(r.Key, r.Value)
	}
	return j.InmemStore.SetUint64(r.Key, r.Number)
}

func (j *journal) write(r record) error {
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	text = append(text, '\n')
	j.mu.Lock()
	defer j.mu.Unlock()
	_, err = fmt.Fprintf(j.file, "%s %s", checksum(text), text)
	if err = errors.Join(err, j.file.Sync()); err != nil {
		log.Fatal(err) // the end of the file is unknown now
	}
	return j.apply(r)
}

func (j *journal) StoreLog(entry *raft.Log) error { return j.StoreLogs([]*raft.Log{entry}) }

func (j *journal) StoreLogs(entries []*raft.Log) error {
	return j.write(record{Op: "append", Entries: entries})
}

func (j *journal) DeleteRange(first, last uint64) error {
	return j.write(record{Op: "delete", Min: first, Max: last})
}

func (j *journal) Set(key, value []byte) error {
	return j.write(record{Op: "set", Key: key, Value: value})
}

func (j *journal) SetUint64(key []byte, number uint64) error {
	return j.write(record{Op: "number", Key: key, Number: number})
}
