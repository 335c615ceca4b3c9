package main

import (
	"fmt"
	"hash/crc32"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	labrpc "LAB/labrpc"
	solution "LAB/raft"
)

// The calls of Make and Start go through reflection or an interface, so this gives a compiler error for other types.
var _ = func(n *node) { solution.Make(n.peers, n.me, n.persister, nil) }

// store is the state machine on top of a Raft that is tested alone. Reads also go through the log. The store never
// calls the solution while it holds mu.
type store struct {
	*node
	// made is closed once Make has returned.
	made chan struct{}
	// flushedTerm is the latest term in which digest has added an entry.
	flushedTerm atomic.Int64
	// restored is the index of the latest installed snapshot. Only the reader of the apply channel uses it.
	restored int
	// opaque is set if the persister held a snapshot in an encoding of the solution's own.
	opaque bool
	claims claims

	mu      sync.Mutex
	data    map[string]string
	applied int
	waiting map[string]*request // by the text of the command
}

// request is a client's operation. index is 0 until Start has returned, which may be after the entry is applied.
type request struct {
	index, appliedAt int
	reply            chan string
}

// start calls Make, and returns the function that serves clients. As in the course's tests, the apply channel has no
// buffer.
func start(n *node) func(operation) string {
	s := &store{node: n, made: make(chan struct{}), data: map[string]string{}, waiting: map[string]*request{}}
	if takesSnapshots {
		s.restoreSaved()
	}
	create := reflect.ValueOf(solution.Make)
	registerCommands(create.Type().Out(0))
	channel := create.Type().In(3)
	if channel.Kind() == reflect.Slice { // the channel itself is the variadic parameter
		channel = channel.Elem()
	}
	applyCh := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, channel.Elem()), 0)
	go func() {
		if !readsBeforeMake {
			<-s.made
		}
		for m := range applyCh.Seq() {
			n.lag.delayReader()
			s.receive(reflect.Indirect(m))
		}
	}()
	n.calls.run("Make", func() {
		args := []reflect.Value{reflect.ValueOf(n.peers), reflect.ValueOf(n.me), reflect.ValueOf(n.persister), applyCh}
		n.raft = create.Call(args)[0].Interface().(raft)
	})
	labrpc.Register(n.raft)
	close(s.made)
	return s.execute
}

func (s *store) locked(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

func (s *store) execute(op operation) string {
	if op.verb == "digest" {
		return s.digest()
	}
	entry, r := encodeCommand(op), &request{reply: make(chan string, 1)}
	command := commandText(entry)
	s.locked(func() { s.waiting[command] = r })
	defer s.locked(func() { delete(s.waiting, command) })
	index, leads := s.claims.start(s.node, entry)
	if !leads {
		return notLeader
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
		s.execute(operation{verb: "get", key: "none"})
	}
	s.locked(func() { text = fmt.Sprintf("%d %08x", s.applied, crc32.ChecksumIEEE(fmt.Append(nil, s.data))) })
	return text
}

// receive handles a message of the apply channel. Like the course's tests, it reads no other until it returns.
func (s *store) receive(m reflect.Value) {
	index, entry, isEntry := entryOf(m)
	command := commandText(entry)
	switch {
	case field(m, "SnapshotValid", false):
		s.install(m)
	case !isEntry:
	case index == 0 && command == "": // the placeholder at the start of the log
	case ignoresCovered && 0 < index && index <= s.restored: // in flight when the snapshot was installed
	case s.opaque && s.applied == 0 && index > 1:
		unsupported("the solution saves snapshots in an encoding of its own, so raftsim cannot restore its store " +
			"after a restart; save the bytes unchanged, or send the snapshot on the apply channel first")
	default:
		report("applied %d after %d: %.80q", index, s.applied, command)
		if index <= s.applied { // the run may continue, and its other checks need a store that applies an entry once
			return
		}
		if index == 1 && command == "" {
			report("warning: index 1 holds an entry of the Raft's own, such as a no-op; Raft allows that, but the " +
				"course's tests expect the first command of Start there")
		}
		s.locked(func() { s.apply(index, command) })
		if takesSnapshots && index%s.snapshotEvery == 0 {
			<-s.made
			s.calls.run("Snapshot", func() {
				callMethod(s.raft, "Snapshot", reflect.ValueOf(index), reflect.ValueOf(s.encode()))
			})
		}
	}
}

func (s *store) apply(index int, command string) {
	s.applied = index
	_, line, _ := strings.Cut(command, " ")
	op, reply := parseOperation(line), "ok"
	switch key, value := op.key, op.value; op.verb {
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
