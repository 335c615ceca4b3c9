// This file puts switchable bugs between hashicorp/raft and the stores of examples/library.
package main

import (
	"errors"
	"flag"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

var (
	bug   = flag.String("bug", "", "bug to switch on")
	eager = flag.Bool("eager", false, "take a snapshot every few entries")
	slow  = flag.String("slow", "", "address of a node whose first Persist lasts until a Restore, which is no bug")
)

func newBrokenRaft(
	c *raft.Config, fsm raft.FSM, logs, _ *journal, snapshots raft.SnapshotStore, transport raft.Transport,
) (*raft.Raft, error) {
	c.SnapshotThreshold, c.TrailingLogs, c.SnapshotInterval = 20, 10, time.Second
	if *eager {
		c.SnapshotThreshold, c.TrailingLogs, c.SnapshotInterval = 4, 2, 300*time.Millisecond
	}
	if *slow != "" && strings.HasPrefix(string(c.LocalID), *slow) {
		fsm = &slowFSM{FSM: fsm, restored: make(chan struct{})}
	}
	store := brokenStore{logs}
	return raft.NewRaft(c, fsm, store, store, brokenSnapshots{snapshots}, transport)
}

type brokenStore struct{ *journal }

func (s brokenStore) StoreLogs(entries []*raft.Log) error {
	last, err := s.LastIndex()
	switch {
	case err != nil:
		return err
	case *bug == "refuses-gaps" && entries[0].Index > last+1:
		return errors.New("gap in the log")
	case *bug == "volatile-entries":
		return s.InmemStore.StoreLogs(entries)
	}
	return s.journal.StoreLogs(entries)
}

func (s brokenStore) DeleteRange(first, last uint64) error {
	if *bug == "deletes-too-much" {
		last += 100
	}
	return s.journal.DeleteRange(first, last)
}

func (s brokenStore) Set(key, value []byte) error {
	if *bug == "volatile-vote" {
		return s.InmemStore.Set(key, value)
	}
	return s.journal.Set(key, value)
}

func (s brokenStore) SetUint64(key []byte, value uint64) error {
	if *bug == "volatile-term" {
		return s.InmemStore.SetUint64(key, value)
	}
	return s.journal.SetUint64(key, value)
}

type brokenSnapshots struct{ raft.SnapshotStore }

func (s brokenSnapshots) List() ([]*raft.SnapshotMeta, error) {
	list, err := s.SnapshotStore.List()
	if *bug == "oldest-snapshot" && len(list) > 1 {
		list = list[1:]
	}
	return list, err
}

type slowFSM struct {
	raft.FSM
	once     sync.Once
	restored chan struct{}
}

func (f *slowFSM) Restore(r io.ReadCloser) error {
	defer f.once.Do(func() { close(f.restored) })
	return f.FSM.Restore(r)
}

func (f *slowFSM) Snapshot() (raft.FSMSnapshot, error) {
	snapshot, err := f.FSM.Snapshot()
	return slowSnapshot{snapshot, f.restored}, err
}

type slowSnapshot struct {
	raft.FSMSnapshot
	restored chan struct{}
}

// Persist returns just after the library has recorded the installed snapshot, and before the next append can arrive.
func (s slowSnapshot) Persist(sink raft.SnapshotSink) error {
	err := errors.Join(s.FSMSnapshot.Persist(sink), sink.Close())
	<-s.restored
	time.Sleep(100 * time.Microsecond)
	return err
}
