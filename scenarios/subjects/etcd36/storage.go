package etcd36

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
	state := pb.HardState{Term: uint64(found.Term), Vote: found.Vote, Commit: commit}
	if err := s.SetHardState(state); err != nil {
		return nil, fmt.Errorf("loading the hard state: %w", err)
	}
	return s, nil
}

// save adds a Ready's snapshot and entries to the log, and asks the host to make them durable.
func (s *storage) save(rd *etcd.Ready, out *subject.Output) error {
	if !etcd.IsEmptySnap(rd.Snapshot) {
		snapshot, err := subject.DecodeSnapshot(rd.Snapshot.Data)
		if err != nil {
			return err
		}
		if err := s.ApplySnapshot(rd.Snapshot); err != nil {
			return fmt.Errorf("installing the snapshot at index %d: %w", snapshot.Index, err)
		}
		out.Snapshot = snapshot
	}
	out.Entries = subject.Entries(rd.Entries, fromEntry)
	return s.Append(rd.Entries)
}

// Snapshot returns the current state, for a leader to send to a follower.
func (s *storage) Snapshot() (pb.Snapshot, error) { return toSnapshot(s.host.Snapshot()), nil }
