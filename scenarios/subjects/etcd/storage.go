package etcd

import (
	"fmt"

	etcd "go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"raftsim/scenarios/subject"
)

// storage is the in-memory log that the library reads. The host keeps the durable copy.
type storage struct {
	*etcd.MemoryStorage
	host *subject.Host
	// The library asks for these several times per message, and MemoryStorage would take a lock each time.
	first, last, lastTerm uint64
}

// loadStorage rebuilds the log from the state that the host found on disk.
func loadStorage(host *subject.Host) (*storage, error) {
	s := &storage{MemoryStorage: etcd.NewMemoryStorage(), host: host}
	found := &host.Found
	var commit uint64
	if start := host.Start(); start != nil { // nil on a node that has yet to join
		if err := s.ApplySnapshot(toSnapshot(start)); err != nil {
			return nil, fmt.Errorf("loading the snapshot: %w", err)
		}
		found.Term = max(found.Term, bootstrapTerm)
		commit = toIndex(found.Commit)
	}
	if err := s.Append(toEntries(found.Entries)); err != nil {
		return nil, fmt.Errorf("loading the log: %w", err)
	}
	state := &pb.HardState{Term: field(uint64(found.Term)), Vote: field(found.Vote), Commit: field(commit)}
	if err := s.SetHardState(record(state)); err != nil {
		return nil, fmt.Errorf("loading the hard state: %w", err)
	}
	return s, s.cacheBounds()
}

// save adds a Ready's snapshot and entries to the log, and asks the host to make them durable.
func (s *storage) save(rd *etcd.Ready, out *subject.Output) error {
	if len(rd.Entries) == 0 && etcd.IsEmptySnap(rd.Snapshot) {
		return nil
	}
	if !etcd.IsEmptySnap(rd.Snapshot) {
		installed, err := subject.DecodeSnapshot(rd.Snapshot.Data)
		if err != nil {
			return err
		}
		if err := s.ApplySnapshot(rd.Snapshot); err != nil {
			return fmt.Errorf("installing the snapshot at index %d: %w", installed.Index, err)
		}
		out.Snapshot = installed
	}
	for _, e := range rd.Entries {
		out.Entries = append(out.Entries, fromEntry(e))
	}
	if err := s.Append(rd.Entries); err != nil {
		return err
	}
	return s.cacheBounds()
}

func (s *storage) compact(to uint64) error {
	if err := s.Compact(to); err != nil {
		return err
	}
	return s.cacheBounds()
}

// cacheBounds must follow every change to the log.
func (s *storage) cacheBounds() (err error) {
	if s.first, err = s.MemoryStorage.FirstIndex(); err != nil {
		return err
	}
	if s.last, err = s.MemoryStorage.LastIndex(); err != nil {
		return err
	}
	s.lastTerm, err = s.MemoryStorage.Term(s.last)
	return err
}

// FirstIndex implements [etcd.Storage].
func (s *storage) FirstIndex() (uint64, error) { return s.first, nil }

// LastIndex implements [etcd.Storage].
func (s *storage) LastIndex() (uint64, error) { return s.last, nil }

// Term implements [etcd.Storage].
func (s *storage) Term(i uint64) (uint64, error) {
	if i == s.last {
		return s.lastTerm, nil
	}
	return s.MemoryStorage.Term(i)
}

// Snapshot returns the current state, for a leader to send to a follower.
func (s *storage) Snapshot() (snapshot, error) { return toSnapshot(s.host.Snapshot()), nil }
