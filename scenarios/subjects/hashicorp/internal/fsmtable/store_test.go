package fsmtable

import (
	"encoding/json"
	"errors"
	"io"
	"maps"
	"strconv"
	"strings"
	"sync"

	"github.com/anishathalye/porcupine"
	"github.com/hashicorp/raft"

	"raftsim/scenarios/subject"
)

// command is get, put, append or delete. Its response is the key's previous value. An FSM may add "@" and any text on
// which its replicas agree.
type command struct{ Op, Key, Value string }

const keys = "abc"

var app = subject.Application[command, string]{
	Name:     "store",
	ReadOnly: func(c command) bool { return c.Op == "get" },
	Generate: func(t subject.Turn[string]) command {
		op := []string{"get", "put", "append", "delete"}[t.Draw(4)]
		return command{op, string(keys[t.Draw(len(keys))]), strconv.Itoa(t.Serial)}
	},
	Model: porcupine.Model{Init: func() any { return [len(keys)]string{} }, Step: step},
}

func step(before, input, output any) (ok bool, after any) {
	values, c := before.([len(keys)]string), input.(command)
	i := strings.Index(keys, c.Key)
	previous, _, _ := strings.Cut(output.(string), "@")
	ok = previous == values[i]
	values[i] = map[string]string{"get": values[i], "put": c.Value, "append": values[i] + c.Value}[c.Op]
	return ok, values
}

func decode(entry *raft.Log) (c command) {
	if err := json.Unmarshal(entry.Data, &c); err != nil {
		panic("cannot decode the entry")
	}
	return c
}

func (c command) execute(values map[string]string) (previous string) {
	previous = values[c.Key]
	switch c.Op {
	case "put":
		values[c.Key] = c.Value
	case "append":
		values[c.Key] += c.Value
	case "delete":
		delete(values, c.Key)
	}
	return previous
}

// state has the fields of all FSMs. Only Values is modified in place.
type state struct {
	Values      map[string]string
	Index, Term uint64        `json:",omitempty"`
	Tombstones  []uint64      `json:",omitempty"`
	Members     []raft.Server `json:",omitempty"`
}

func (s state) write(w io.Writer) error { return json.NewEncoder(w).Encode(s) }

// store is the usual FSM: a map behind a mutex, whose snapshot is a copy in JSON. The others replace its methods.
type store struct {
	mu sync.RWMutex
	state
}

func newStore() *store { return &store{state: state{Values: map[string]string{}}} }

func (s *store) Apply(entry *raft.Log) any {
	s.mu.Lock()
	defer s.mu.Unlock()
	return decode(entry).execute(s.Values)
}

func (s *store) clone() state {
	copied := s.state
	copied.Values = maps.Clone(s.Values)
	return copied
}

func (s *store) Snapshot() (raft.FSMSnapshot, error) { return snapshot{write: s.clone().write}, nil }

func (s *store) Restore(r io.ReadCloser) error {
	s.state = state{}
	return errors.Join(json.NewDecoder(r).Decode(&s.state), r.Close())
}

type snapshot struct {
	write func(io.Writer) error
	// release may be nil.
	release func()
}

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if err := s.write(sink); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

func (s snapshot) Release() {
	if s.release != nil {
		s.release()
	}
}
