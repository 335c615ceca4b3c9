package main

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	clientTimeout = 10 * time.Second
	// anyIndex is the index of a snapshot that the persister holds, for which no message gives one.
	anyIndex = -1
)

// store is the state machine. A command is the string "#ID OPERATION KEY VALUE", and reads also go through the log.
// The store never calls the solution while it holds mu.
type store struct {
	// raft is set once made is closed.
	raft  raft
	made  chan struct{}
	calls watchdog
	// flushedTerm is the latest term in which digest has added an entry.
	flushedTerm atomic.Int64
	// Only the reader of the apply channel uses these. restored is the index of the latest installed snapshot.
	snapshotEvery, restored int

	mu      sync.Mutex
	data    map[string]string
	applied int
	waiting map[string]*request // by command
}

// request is a client's operation. index is 0 until Start has returned, which may be after the entry is applied.
type request struct {
	index, appliedAt int
	reply            chan string
}

func newStore(snapshotEvery int) *store {
	return &store{
		made: make(chan struct{}), snapshotEvery: snapshotEvery,
		data: map[string]string{}, waiting: map[string]*request{},
	}
}

func (s *store) locked(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

func (s *store) execute(operation string) string {
	command, r := fmt.Sprintf("#%012x %s", rand.Uint64()>>16, operation), &request{reply: make(chan string, 1)}
	s.locked(func() { s.waiting[command] = r })
	defer s.locked(func() { delete(s.waiting, command) })
	var index int
	var leads bool
	s.calls.run("Start", func() { index, _, leads = s.raft.Start(command) })
	if !leads {
		return "not the leader"
	}
	s.locked(func() { r.index = index })
	select {
	case reply := <-r.reply:
		if r.appliedAt != 0 && r.appliedAt != index {
			report("Start returned index %d for entry %d", index, r.appliedAt)
		}
		return reply
	case <-time.After(clientTimeout):
		return "the entry was not sent on the apply channel"
	}
}

// digest returns the applied index and a hash of the data. A leader first adds one entry per term, because without a
// no-op the entries of earlier terms may stay applied on only some nodes.
func (s *store) digest() (text string) {
	if term, leads := s.raft.GetState(); leads && s.flushedTerm.Load() != int64(term) {
		s.flushedTerm.Store(int64(term))
		s.execute("get none")
	}
	s.locked(func() { text = fmt.Sprintf("%d %08x", s.applied, crc32.ChecksumIEEE(fmt.Append(nil, s.data))) })
	return text
}

// field returns a field of an ApplyMsg, or a default if the layout lacks it.
func field[T any](m reflect.Value, name string, otherwise T) T {
	if f := m.FieldByName(name); f.IsValid() && f.CanConvert(reflect.TypeFor[T]()) {
		reflect.ValueOf(&otherwise).Elem().Set(f.Convert(reflect.TypeFor[T]()))
	}
	return otherwise
}

// receive handles a message of the apply channel. Like the course's tests, it reads no other until it returns.
func (s *store) receive(m reflect.Value) {
	index := field(m, "CommandIndex", field(m, "Index", 0))
	command, _ := field[any](m, "Command", nil).(string)
	if !strings.HasPrefix(command, "#") {
		command = "" // an entry of the solution's own, such as a no-op
	}
	switch {
	case field(m, "SnapshotValid", false):
		s.install(field(m, "SnapshotTerm", 0), field(m, "SnapshotIndex", 0), field[[]byte](m, "Snapshot", nil))
	case !field(m, "CommandValid", !field(m, "UseSnapshot", false)):
	case index == 0 && command == "": // the placeholder at the start of the log
	case installsConditionally && 0 < index && index <= s.restored: // in flight when CondInstallSnapshot ran
	default:
		report("applied %d after %d: %.80q", index, s.applied, command)
		s.locked(func() { s.apply(index, command) })
		if takesSnapshots && index%s.snapshotEvery == 0 {
			<-s.made
			s.calls.run("Snapshot", func() { takeSnapshot(s.raft, index, s.encode()) })
		}
	}
}

// takeSnapshot ignores any results of Snapshot, as the course's tester does.
func takeSnapshot(r raft, index int, data []byte) {
	reflect.ValueOf(r).MethodByName("Snapshot").Call([]reflect.Value{reflect.ValueOf(index), reflect.ValueOf(data)})
}

func (s *store) apply(index int, command string) {
	s.applied = index
	words := append(strings.SplitN(command, " ", 4), "", "", "")
	reply := "ok"
	switch key, value := words[2], words[3]; words[1] {
	case "get":
		reply += " " + s.data[key]
	case "put":
		s.data[key] = value
	case "append":
		s.data[key] += value
	case "delete":
		delete(s.data, key)
	}
	for waiting, r := range s.waiting {
		if waiting == command {
			r.appliedAt = index
			r.reply <- reply
			delete(s.waiting, waiting)
		} else if r.index != 0 && r.index <= index {
			r.reply <- "another command was applied at the index that Start returned"
			delete(s.waiting, waiting)
		}
	}
}

// encode returns a snapshot. Some solutions decode that of the course's tests, so it also is an index and a list.
func (s *store) encode() []byte {
	var pairs []any
	for _, key := range slices.Sorted(maps.Keys(s.data)) {
		pairs = append(pairs, key, s.data[key])
	}
	var snapshot bytes.Buffer
	encoder := gob.NewEncoder(&snapshot)
	check(encoder.Encode(s.applied))
	check(encoder.Encode(pairs))
	return snapshot.Bytes()
}

func (s *store) install(term, index int, snapshot []byte) {
	accepted := index > 0 || len(snapshot) > 0 // some solutions announce at their start that they have none
	if accepted && installsConditionally {
		<-s.made
		r := s.raft.(interface{ CondInstallSnapshot(int, int, []byte) bool })
		s.calls.run("CondInstallSnapshot", func() { accepted = r.CondInstallSnapshot(term, index, snapshot) })
	}
	if accepted {
		s.restore(snapshot, index)
	}
}

func (s *store) restore(snapshot []byte, claimed int) {
	var index int
	var pairs []any
	decoder := gob.NewDecoder(bytes.NewReader(snapshot))
	if decoder.Decode(&index) != nil || decoder.Decode(&pairs) != nil {
		report("unreadable snapshot of %d bytes", len(snapshot))
		return
	}
	if claimed == anyIndex {
		claimed = index
	}
	report("restored snapshot %d with index %d after %d", index, claimed, s.applied)
	s.locked(func() {
		s.applied, s.restored, s.data = index, index, map[string]string{}
		for pair := range slices.Chunk(pairs, 2) {
			s.data[pair[0].(string)] = pair[1].(string)
		}
	})
}
