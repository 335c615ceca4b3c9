package fsmtable

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// ignoresType decodes a configuration as a command.
type ignoresType struct{ *store }

func (s ignoresType) ApplyBatch(entries []*raft.Log) (responses []any) {
	for _, entry := range entries {
		responses = append(responses, s.Apply(entry))
	}
	return responses
}

// dropsResponses has no response for a configuration.
type dropsResponses struct{ *store }

func (s dropsResponses) ApplyBatch(entries []*raft.Log) (responses []any) {
	for _, entry := range entries {
		if entry.Type == raft.LogCommand {
			responses = append(responses, s.Apply(entry))
		}
	}
	return responses
}

// readsOldState does not see the writes of the current batch.
type readsOldState struct{ *store }

func (s readsOldState) ApplyBatch(entries []*raft.Log) []any {
	old, responses := s.clone(), make([]any, len(entries))
	for i, entry := range entries {
		if entry.Type == raft.LogCommand {
			s.Apply(entry)
			responses[i] = old.Values[decode(entry).Key]
		}
	}
	return responses
}

// denseIndexes expects every index after its first.
type denseIndexes struct{ *store }

func (s denseIndexes) Apply(entry *raft.Log) any {
	if s.Index != 0 && entry.Index > s.Index+1 {
		panic("missed an entry")
	}
	s.Index = entry.Index
	return s.store.Apply(entry)
}

// forgetsTerm uses its first term as an epoch, which no snapshot has.
type forgetsTerm struct {
	*store
	epoch uint64
}

func (s *forgetsTerm) Apply(entry *raft.Log) any {
	s.epoch = cmp.Or(s.epoch, entry.Term)
	return fmt.Sprintf("%s@%d", s.store.Apply(entry), s.epoch)
}

// forgetsMembers expects the library to repeat the configuration after a restore.
type forgetsMembers struct {
	*store
	added bool
}

func (s *forgetsMembers) StoreConfiguration(_ uint64, c raft.Configuration) {
	s.added = c.Servers[len(c.Servers)-1].Suffrage == raft.Nonvoter
}

func (s *forgetsMembers) Apply(entry *raft.Log) any {
	return fmt.Sprintf("%s@%t", s.store.Apply(entry), s.added)
}

// needsPersist ends a snapshot in Persist instead of Release.
type needsPersist struct {
	*store
	busy atomic.Bool
}

func (s *needsPersist) Snapshot() (raft.FSMSnapshot, error) {
	if s.busy.Swap(true) {
		return nil, errors.New("a snapshot is in progress")
	}
	copied := s.clone()
	return snapshot{write: func(w io.Writer) error {
		s.busy.Store(false)
		return copied.write(w)
	}}, nil
}

// shallowCopy persists the map that later commands modify.
type shallowCopy struct{ *store }

func (s shallowCopy) Snapshot() (raft.FSMSnapshot, error) { return snapshot{write: s.state.write}, nil }

// merges keeps the keys that a snapshot lacks.
type merges struct{ *store }

func (s merges) Restore(r io.ReadCloser) error { return json.NewDecoder(r).Decode(&s.state) }

// nilWhenUnused restores a nil map from a snapshot that precedes its first write.
type nilWhenUnused struct{ needsHeader }

func (s nilWhenUnused) Restore(r io.ReadCloser) error {
	err := s.store.Restore(r)
	if s.Index == 0 {
		s.Values = nil
	}
	return err
}
