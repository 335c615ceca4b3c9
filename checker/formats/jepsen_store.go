package formats

import (
	"hash/maphash"
	"iter"
	"strings"

	"raftsim/checker/formats/edn"
)

// eventStore is a list of events in little memory. Events share their equal parts, so those must not be modified.
type eventStore struct {
	// blocks have blockSize events each, except for the last. One slice would be copied again and again as it grows.
	blocks [][]storedEvent
	heads  map[eventHead]*eventHead
	// recent holds values by their hash. A completion repeats its invocation's value, and a read repeats a write's.
	recent []hashedValue
	seed   maphash.Seed
}

const (
	blockSize    = 4096
	recentValues = 1 << 12
)

type hashedValue struct {
	hash  uint64
	value *edn.Value
}

type eventHead struct{ process, kind, f string }

type storedEvent struct {
	line       int
	head       *eventHead
	key, value *edn.Value
	version    *int64
}

func (s *eventStore) len() int {
	if len(s.blocks) == 0 {
		return 0
	}
	return (len(s.blocks)-1)*blockSize + len(s.blocks[len(s.blocks)-1])
}

// add appends a copy of an event.
func (s *eventStore) add(e *event) {
	if s.blocks == nil {
		s.heads, s.recent, s.seed = map[eventHead]*eventHead{}, make([]hashedValue, recentValues), maphash.MakeSeed()
	}
	if s.len()%blockSize == 0 {
		s.blocks = append(s.blocks, make([]storedEvent, 0, blockSize))
	}
	last := &s.blocks[len(s.blocks)-1]
	*last = append(*last, s.compact(e))
}

// set replaces an event with a copy of another.
func (s *eventStore) set(i int, e *event) { *s.stored(i) = s.compact(e) }

func (s *eventStore) stored(i int) *storedEvent { return &s.blocks[i/blockSize][i%blockSize] }

func (s *eventStore) at(i int) event {
	e := s.stored(i)
	return event{
		line: e.line, process: e.head.process, kind: e.head.kind, f: e.head.f,
		key: e.key, value: *e.value, version: e.version,
	}
}

func (s *eventStore) all() iter.Seq2[int, event] {
	return func(yield func(int, event) bool) {
		for i := range s.len() {
			if !yield(i, s.at(i)) {
				return
			}
		}
	}
}

// contains reports whether any event passes a test.
func (s *eventStore) contains(test func(event) bool) bool {
	for _, e := range s.all() {
		if test(e) {
			return true
		}
	}
	return false
}

func (s *eventStore) compact(e *event) storedEvent {
	head := s.heads[eventHead{e.process, e.kind, e.f}]
	if head == nil {
		head = &eventHead{strings.Clone(e.process), strings.Clone(e.kind), strings.Clone(e.f)}
		s.heads[*head] = head
	}
	stored := storedEvent{line: e.line, head: head, value: s.share(&e.value), version: e.version}
	if e.key != nil {
		stored.key = s.share(e.key)
	}
	return stored
}

// share returns a lasting copy of a value.
func (s *eventStore) share(v *edn.Value) *edn.Value {
	hash := s.hash(v)
	slot := &s.recent[hash%recentValues]
	if slot.value == nil || slot.hash != hash || !slot.value.Equal(v) {
		*slot = hashedValue{hash, new(v.Clone())}
	}
	return slot.value
}

func (s *eventStore) hash(v *edn.Value) uint64 {
	sum := maphash.String(s.seed, v.Text)
	for i := range v.Items {
		sum = 31*sum + s.hash(&v.Items[i])
	}
	return sum
}
