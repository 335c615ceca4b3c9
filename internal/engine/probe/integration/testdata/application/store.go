// This file replaces the state machine of examples/library by one with switchable bugs, and with appends.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"io"
	"log"
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

var (
	bug = flag.String("bug", "", "bug to switch on")
	// started differs between nodes, and is rightly part of no key's state.
	started = time.Now().UnixNano()
)

func testConfig() *raft.Config {
	config := raft.DefaultConfig()
	config.SnapshotThreshold, config.TrailingLogs, config.SnapshotInterval = 64, 48, time.Second/4
	return config
}

// change appends if its value starts with a plus sign.
type change struct {
	Name, Value string
	Delete      bool
}

type setting struct {
	Value    string `json:"value"`
	Revision uint64 `json:"revision"`
}

type store struct {
	mu       sync.Mutex
	settings map[string]setting
	applied  bool
}

func newStore() *store { return &store{settings: map[string]setting{}} }

func (s *store) render(name string) (body []byte, found bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	current, found := s.settings[name]
	body, err := json.Marshal(map[string]any{"value": current.Value, "revision": current.Revision, "node": started})
	if err != nil {
		log.Fatal(err)
	}
	return body, found
}

func (s *store) Apply(entry *raft.Log) any {
	var c change
	if err := json.Unmarshal(entry.Data, &c); err != nil {
		log.Fatal(err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.applied = true
	next := setting{c.Value, entry.Index}
	if suffix, ok := strings.CutPrefix(c.Value, "+"); ok {
		next.Value = s.settings[c.Name].Value + suffix
	}
	if *bug == "clock-in-apply" {
		next.Revision = uint64(time.Now().UnixNano())
	}
	s.settings[c.Name] = next
	if c.Delete {
		delete(s.settings, c.Name)
	}
	return nil
}

func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	if *bug == "snapshot-shares-map" {
		return snapshot{s}, nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return snapshot{&store{settings: maps.Clone(s.settings)}}, nil
}

func (s *store) Restore(r io.ReadCloser) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if *bug == "restart-ignores-snapshot" && !s.applied {
		return r.Close()
	}
	if *bug != "restore-merges" {
		clear(s.settings)
	}
	return errors.Join(json.NewDecoder(r).Decode(&s.settings), r.Close())
}

type snapshot struct{ *store }

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	s.mu.Lock()
	data, err := json.Marshal(s.settings)
	s.mu.Unlock()
	if err == nil {
		_, err = sink.Write(data)
	}
	if err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

func (snapshot) Release() {}
