package kv

import (
	"encoding/binary"
	"errors"

	"raftsim/raft/raftdef"
)

// Application is a state machine that shares a [Store]'s log, sessions and snapshots. The store passes it the value of
// each [Execute] request once, however often a client retries. To test one, see Application in package subject.
type Application interface {
	// Apply executes the command at a log index and returns its result. It must not modify or retain the command.
	Apply(index raftdef.Index, command []byte) (result []byte)
	// Snapshot serializes the state, and Restore replaces the state with a snapshot, which it must not retain.
	Snapshot() []byte
	Restore(snapshot []byte) error
}

var errNoApplication = errors.New("kv: command is for an application, but none is attached to the store")

// Attach adds an application to an empty store. All replicas must do so, because it changes the format of snapshots.
// [Store.Bytes] and [Store.Digest] do not cover the application's state.
func (s *Store) Attach(a Application) { s.application = a }

// prependApplication starts a snapshot with the length of the application's part, and that part.
func (s *Store) prependApplication(snapshot []byte) []byte {
	part := s.application.Snapshot()
	out := make([]byte, 0, binary.MaxVarintLen64+len(part)+len(snapshot))
	return append(appendText(out, part), snapshot...)
}

// restoreWithApplication reverses prependApplication.
func (s *Store) restoreWithApplication(data []byte) error {
	part, end, ok := bytesAt(data, 0, len(data))
	if !ok {
		return errors.New("kv: snapshot has a truncated application state")
	}
	next := *s
	if err := next.restore(data[end:]); err != nil {
		return err
	}
	if err := s.application.Restore(part); err != nil {
		return err
	}
	next.application = s.application
	*s = next
	return nil
}

// query lets the application answer the read of a key that the store does not have.
func (s *Store) query(key string) string {
	if a, ok := s.application.(interface{ AnswerRead(key string) string }); ok {
		return a.AnswerRead(key)
	}
	return ""
}
