package main

import (
	"cmp"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"log"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"

	"github.com/hashicorp/raft"
)

// errNotFound must have this text, which the library compares.
var errNotFound = errors.New("not found")

// store implements raft.LogStore and raft.StableStore. It keeps its contents in memory and appends every change to a
// file. Like raft-boltdb, which does not build for WASI, it allows gaps in the log.
type store struct {
	writeMu sync.Mutex // serializes writes
	file    *os.File
	// batch collects the changes made inside atomically, and is nil otherwise.
	batch []byte

	mu      sync.Mutex
	entries []*raft.Log // sorted by index
	values  map[string][]byte
	// unchanged is the index up to which the log is as last reported.
	unchanged uint64
}

// change is one write to the store.
type change struct {
	entries              []*raft.Log
	deleteFrom, deleteTo uint64
	key, value           []byte
}

// A record consists of a length, a CRC-32 and one or more changes.
const recordHeader = 8

// openStore replays the file and cuts off a record that a crash has torn.
func openStore(path string) (*store, error) {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o666)
	if err != nil {
		return nil, err
	}
	s := &store{file: file, values: map[string][]byte{}}
	if err := s.recover(); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return s, nil
}

func (s *store) recover() error {
	data, err := io.ReadAll(s.file)
	if err != nil {
		return err
	}
	rest := data
	for len(rest) > recordHeader {
		size, checksum := int(binary.BigEndian.Uint32(rest)), binary.BigEndian.Uint32(rest[4:])
		payload := rest[recordHeader:]
		if size == 0 || size > len(payload) || crc32.ChecksumIEEE(payload[:size]) != checksum {
			break
		}
		if err := s.apply(payload[:size]); err != nil {
			return err
		}
		rest = payload[size:]
	}
	if err := s.file.Truncate(int64(len(data) - len(rest))); err != nil {
		return err
	}
	dir, err := os.Open(filepath.Dir(s.file.Name()))
	if err != nil {
		return err
	}
	return errors.Join(s.file.Sync(), dir.Sync(), dir.Close())
}

// atomically saves all writes that f makes as one record. Nothing else may use the store meanwhile.
func (s *store) atomically(f func() error) error {
	s.batch = []byte{}
	defer func() { s.batch = nil }()
	if err := f(); err != nil {
		return err
	}
	return s.commit(s.batch)
}

func (s *store) save(c change) error {
	if s.batch != nil {
		s.batch = append(s.batch, encode(&c)...)
		return nil
	}
	return s.commit(encode(&c))
}

// commit makes changes durable and then visible. It stops the node on an I/O error, after which the contents of the
// file are unknown.
func (s *store) commit(changes []byte) error {
	s.writeMu.Lock()
	defer s.writeMu.Unlock()
	runtime.Gosched() // under WASI a sync blocks every goroutine, so let the others send their messages first
	record := binary.BigEndian.AppendUint32(nil, uint32(len(changes)))
	record = binary.BigEndian.AppendUint32(record, crc32.ChecksumIEEE(changes))
	if _, err := s.file.Write(append(record, changes...)); err != nil {
		log.Fatal(err)
	}
	if err := s.file.Sync(); err != nil {
		log.Fatal(err)
	}
	return s.apply(changes)
}

func (s *store) apply(changes []byte) (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for len(changes) > 0 {
		var c change
		if changes, err = decode(changes, &c); err != nil {
			return err
		}
		if c.key != nil {
			s.values[string(c.key)] = c.value
		}
		if c.deleteTo >= c.deleteFrom && c.deleteTo > 0 {
			s.replace(c.deleteFrom, c.deleteTo)
		}
		for _, e := range c.entries {
			s.replace(e.Index, e.Index, e)
		}
	}
	return nil
}

// replace replaces the entries in an inclusive range of indexes.
func (s *store) replace(from, to uint64, with ...*raft.Log) {
	start, _ := s.search(from)
	end, _ := s.search(to + 1)
	s.entries = slices.Replace(s.entries, start, end, with...)
	s.unchanged = min(s.unchanged, max(from, 1)-1)
}

func (s *store) search(index uint64) (position int, found bool) {
	return slices.BinarySearchFunc(s.entries, index, func(e *raft.Log, i uint64) int { return cmp.Compare(e.Index, i) })
}

func (s *store) empty() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.values) == 0
}

func (s *store) FirstIndex() (uint64, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.entries) == 0 {
		return 0, nil
	}
	return s.entries[0].Index, nil
}

func (s *store) LastIndex() (uint64, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.entries) == 0 {
		return 0, nil
	}
	return s.entries[len(s.entries)-1].Index, nil
}

func (s *store) GetLog(index uint64, entry *raft.Log) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	position, found := s.search(index)
	if !found {
		return raft.ErrLogNotFound
	}
	*entry = *s.entries[position]
	return nil
}

func (s *store) StoreLog(entry *raft.Log) error { return s.StoreLogs([]*raft.Log{entry}) }

func (s *store) StoreLogs(entries []*raft.Log) error { return s.save(change{entries: entries}) }

func (s *store) DeleteRange(from, to uint64) error {
	return s.save(change{deleteFrom: from, deleteTo: to})
}

func (s *store) Set(key, value []byte) error { return s.save(change{key: key, value: value}) }

func (s *store) SetUint64(key []byte, n uint64) error {
	return s.Set(key, binary.BigEndian.AppendUint64(nil, n))
}

func (s *store) Get(key []byte) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	value, ok := s.values[string(key)]
	if !ok {
		return nil, errNotFound
	}
	return value, nil
}

func (s *store) GetUint64(key []byte) (uint64, error) {
	value, err := s.Get(key)
	if err != nil {
		return 0, err
	}
	return binary.BigEndian.Uint64(value), nil
}
