package correct

import (
	"encoding/json"
	"testing"

	"raftsim/scenarios/subject"
)

// command adds to a counter and returns its value. Adding zero is a query.
type command struct {
	Key string
	Add int
}

type machine = subject.StateMachine[command, int]

// store is the replicated state of most machines in this package. Its zero value is empty.
type store struct{ counts map[string]int }

func (s *store) Apply(c command) int {
	if c.Add != 0 {
		if s.counts == nil {
			s.counts = map[string]int{}
		}
		s.counts[c.Key] += c.Add
	}
	return s.counts[c.Key]
}

func (s *store) Snapshot() ([]byte, error) { return json.Marshal(s.counts) }

func (s *store) Restore(data []byte) error {
	s.counts = nil
	return json.Unmarshal(data, &s.counts)
}

func generate[R any](t subject.Turn[R]) command {
	return command{Key: []string{"a", "b", "c", "d"}[t.Draw(4)], Add: t.Draw(9)}
}

func storeSubject(create func() machine) *subject.Subject {
	return subject.Application[command, int]{
		Name: "store", New: create, Generate: generate[int], ReadOnly: func(c command) bool { return c.Add == 0 },
	}.Subject()
}

func plain(*testing.T) *subject.Subject {
	return storeSubject(func() machine { return new(store) })
}

// observed is a store with a side effect for each command. It has no Close method.
type observed struct {
	store
	observe func(command)
}

func (m *observed) Apply(c command) int {
	m.observe(c)
	return m.store.Apply(c)
}

// check panics on an error, because New and Apply cannot return one.
func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
