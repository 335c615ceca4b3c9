package main

import (
	"encoding/json"
	"errors"
	"io"
	"log"
	"maps"
	"sync"

	"github.com/hashicorp/raft"
)

// change is a log entry.
type change struct {
	Name, Value string
	Delete      bool
}

type setting struct {
	Value string `json:"value"`
	// Revision is the index of the entry that has set the value.
	Revision uint64 `json:"revision"`
}

// store is the state machine. It implements [raft.FSM].
type store struct {
	mu       sync.Mutex
	settings map[string]setting
	// rendered caches the responses to reads.
	rendered map[string][]byte
}

func newStore() *store {
	return &store{settings: map[string]setting{}, rendered: map[string][]byte{}}
}

func (s *store) render(name string) (body []byte, found bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if body, found = s.rendered[name]; found {
		return body, true
	}
	current, found := s.settings[name]
	if !found {
		return nil, false
	}
	body, err := json.Marshal(current)
	if err != nil {
		log.Fatal(err)
	}
	s.rendered[name] = body
	return body, true
}

func (s *store) Apply(entry *raft.Log) any {
	var c change
	if err := json.Unmarshal(entry.Data, &c); err != nil {
		log.Fatalf("entry %d: %v", entry.Index, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if c.Delete {
		delete(s.settings, c.Name)
	} else {
		s.settings[c.Name] = setting{c.Value, entry.Index}
	}
	delete(s.rendered, c.Name)
	return nil
}

func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return snapshot(maps.Clone(s.settings)), nil
}

func (s *store) Restore(r io.ReadCloser) error {
	settings := map[string]setting{}
	if err := errors.Join(json.NewDecoder(r).Decode(&settings), r.Close()); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.settings = settings
	return nil
}

type snapshot map[string]setting

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if err := json.NewEncoder(sink).Encode(s); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

func (snapshot) Release() {}
