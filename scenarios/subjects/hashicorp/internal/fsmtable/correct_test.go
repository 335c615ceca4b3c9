package fsmtable

import (
	"encoding/gob"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"maps"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// skipsReplayed ignores the entries that it already has, as an FSM on disk must after a restart.
type skipsReplayed struct{ *store }

func (s skipsReplayed) Apply(entry *raft.Log) any {
	if entry.Index <= s.Index {
		return nil
	}
	s.Index = entry.Index
	return s.store.Apply(entry)
}

// assertsOrder checks the library's guarantees, and returns each entry's position as a fencing token.
type assertsOrder struct{ *store }

func (s assertsOrder) Apply(entry *raft.Log) any {
	if entry.Type != raft.LogCommand || entry.Index <= s.Index || entry.Term < s.Term {
		panic(fmt.Sprintf("%v %d of term %d follows entry %d", entry.Type, entry.Index, entry.Term, s.Index))
	}
	s.Index, s.Term = entry.Index, entry.Term
	return fmt.Sprintf("%s@%d.%d", s.store.Apply(entry), s.Term, s.Index)
}

func (s assertsOrder) Digest() uint64 { return uint64(crc32.ChecksumIEEE(fmt.Append(nil, s.state))) }

// needsHeader saves the index of its latest write, and refuses a snapshot without one.
type needsHeader struct{ *store }

func (s needsHeader) Apply(entry *raft.Log) any {
	if decode(entry).Op != "get" {
		s.Index = entry.Index
	}
	return s.store.Apply(entry)
}

func (s needsHeader) Restore(r io.ReadCloser) error {
	err := s.store.Restore(r)
	if err == nil && s.Index == 0 {
		return errors.New("the snapshot has no index")
	}
	return err
}

// reapsByIndex drops its tombstones at every eighth index, even if that entry is a query.
type reapsByIndex struct{ *store }

func (s reapsByIndex) Apply(entry *raft.Log) any {
	if decode(entry).Op == "delete" {
		s.Tombstones = append(s.Tombstones, entry.Index)
	}
	if entry.Index%8 == 0 {
		s.Tombstones = nil
	}
	return fmt.Sprintf("%s@%d", s.store.Apply(entry), len(s.Tombstones))
}

// storesMembers relies on having a configuration before its first command, and names an owner in each response.
type storesMembers struct{ *store }

func (s storesMembers) StoreConfiguration(index uint64, c raft.Configuration) {
	s.Index, s.Members = index, c.Servers
}

func (s storesMembers) Apply(entry *raft.Log) any {
	return fmt.Sprintf("%s@%s", s.store.Apply(entry), s.Members[len(s.Members)-1].ID)
}

func (s storesMembers) Digest() uint64 { return assertsOrder(s).Digest() }

// transactions commits each batch at once, with its last position and its configurations.
type transactions struct{ *store }

func (s transactions) ApplyBatch(entries []*raft.Log) []any {
	next, responses := s.clone(), make([]any, len(entries))
	for i, entry := range entries {
		switch entry.Type {
		case raft.LogCommand:
			responses[i] = decode(entry).execute(next.Values)
		case raft.LogConfiguration:
			next.Members = raft.DecodeConfiguration(entry.Data).Servers
		default:
			panic("unexpected " + entry.Type.String())
		}
	}
	last := entries[len(entries)-1]
	next.Index, next.Term = last.Index, last.Term
	s.state = next
	return responses
}

func (transactions) Apply(*raft.Log) any { panic("the library calls ApplyBatch instead") }

func (transactions) StoreConfiguration(uint64, raft.Configuration) {
	panic("the library calls ApplyBatch instead")
}

// copyOnWrite shares its map with one snapshot at a time, which must be released exactly once.
type copyOnWrite struct {
	*store
	pinned atomic.Bool
}

func (s *copyOnWrite) Apply(entry *raft.Log) any {
	if s.pinned.Load() {
		s.state = s.clone()
	}
	return s.store.Apply(entry)
}

func (s *copyOnWrite) Snapshot() (raft.FSMSnapshot, error) {
	if s.pinned.Swap(true) {
		return nil, errors.New("a snapshot is in progress")
	}
	return snapshot{s.state.write, func() {
		if !s.pinned.Swap(false) {
			panic("the snapshot was released twice")
		}
	}}, nil
}

// gobRecords streams one record for each key, in map order. The snapshot of an empty store has no bytes.
type gobRecords struct{ *store }

func (s gobRecords) Snapshot() (raft.FSMSnapshot, error) {
	values := maps.Clone(s.Values)
	return snapshot{write: func(w io.Writer) (err error) {
		encoder := gob.NewEncoder(w)
		for key, value := range values {
			err = errors.Join(err, encoder.Encode(command{"put", key, value}))
		}
		return err
	}}, nil
}

func (s gobRecords) Restore(r io.ReadCloser) error {
	clear(s.Values)
	for decoder := gob.NewDecoder(r); ; {
		var c command
		switch err := decoder.Decode(&c); {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		}
		c.execute(s.Values)
	}
}

// worker applies its entries on a goroutine of its own.
type worker struct {
	*store
	entries   chan *raft.Log
	responses chan any
}

func newWorker() worker {
	w := worker{newStore(), make(chan *raft.Log), make(chan any)}
	go func() {
		for entry := range w.entries {
			w.responses <- w.store.Apply(entry)
		}
	}()
	return w
}

func (w worker) Apply(entry *raft.Log) any {
	w.entries <- entry
	return <-w.responses
}

func (w worker) Close() { close(w.entries) }

// readLock holds a lock from Snapshot to Release, like a read transaction for which a writer has to wait.
type readLock struct{ *store }

func (s readLock) Snapshot() (raft.FSMSnapshot, error) {
	s.mu.RLock()
	return snapshot{s.state.write, s.mu.RUnlock}, nil
}
