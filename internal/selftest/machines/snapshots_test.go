package correct

import (
	"bytes"
	"compress/gzip"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"maps"
	"sync"
	"testing"
	"time"

	"raftsim/scenarios/subject"
)

// stamping records the time in each snapshot. Restore requires that time, but does not keep it.
type stamping[T comparable] struct {
	*service
	stamp func(time.Time) T
}

type envelope[T any] struct {
	Counts map[string]int
	Taken  T
}

func (m *stamping[T]) Snapshot() ([]byte, error) {
	return json.Marshal(envelope[T]{m.counts, m.stamp(time.Now())})
}

func (m *stamping[T]) Restore(data []byte) error {
	var saved, empty envelope[T]
	err := json.Unmarshal(data, &saved)
	if err != nil {
		return err
	}
	if saved.Taken == empty.Taken {
		return errors.New("the snapshot has no timestamp")
	}
	m.counts = saved.Counts
	return nil
}

func stamped[T comparable](stamp func(time.Time) T) func(*testing.T) *subject.Subject {
	return func(*testing.T) *subject.Subject {
		return storeSubject(func() machine { return &stamping[T]{startService(time.Minute, (*service).decay), stamp} })
	}
}

// gobStore writes its map in iteration order.
type gobStore struct{ store }

func (m *gobStore) Snapshot() ([]byte, error) {
	var out bytes.Buffer
	err := gob.NewEncoder(&out).Encode(m.counts)
	return out.Bytes(), err
}

func (m *gobStore) Restore(data []byte) error {
	m.counts = nil
	return gob.NewDecoder(bytes.NewReader(data)).Decode(&m.counts)
}

func gobMap(*testing.T) *subject.Subject {
	return storeSubject(func() machine { return new(gobStore) })
}

// encoded transforms the snapshots of another machine.
type encoded struct {
	machine
	encode, decode func([]byte) ([]byte, error)
}

func (m *encoded) Snapshot() ([]byte, error) {
	data, err := m.machine.Snapshot()
	if err != nil {
		return nil, err
	}
	return m.encode(data)
}

func (m *encoded) Restore(data []byte) error {
	data, err := m.decode(data)
	if err != nil {
		return err
	}
	return m.machine.Restore(data)
}

// gzipMap compresses an unordered map, and puts the time into the gzip header.
func gzipMap(*testing.T) *subject.Subject {
	writers := sync.Pool{New: func() any { return must(gzip.NewWriterLevel(nil, gzip.BestSpeed)) }}
	compress := func(data []byte) ([]byte, error) {
		var out bytes.Buffer
		w := writers.Get().(*gzip.Writer)
		defer writers.Put(w)
		w.Reset(&out)
		w.ModTime = time.Now()
		_, err := w.Write(data)
		err = errors.Join(err, w.Close())
		return out.Bytes(), err
	}
	decompress := func(data []byte) ([]byte, error) {
		r, err := gzip.NewReader(bytes.NewReader(data))
		if err != nil {
			return nil, err
		}
		return io.ReadAll(r)
	}
	return storeSubject(func() machine { return &encoded{new(gobStore), compress, decompress} })
}

// encryptedSnapshot uses a random nonce for each snapshot, and a key that no other process has.
func encryptedSnapshot(*testing.T) *subject.Subject {
	key := make([]byte, 32)
	must(rand.Read(key))
	return storeSubject(func() machine {
		aead := must(cipher.NewGCMWithRandomNonce(must(aes.NewCipher(key))))
		return &encoded{
			machine: new(store),
			encode:  func(data []byte) ([]byte, error) { return aead.Seal(nil, nil, data, nil), nil },
			decode:  func(data []byte) ([]byte, error) { return aead.Open(nil, nil, data, nil) },
		}
	})
}

// versioned shares its map with prepared snapshots until the next write.
type versioned struct {
	store
	shared bool
}

func (m *versioned) Apply(c command) int {
	if m.shared && c.Add != 0 {
		m.counts, m.shared = maps.Clone(m.counts), false
	}
	return m.store.Apply(c)
}

func (m *versioned) PrepareSnapshot() (func() ([]byte, error), error) {
	m.shared = true
	frozen := m.store
	return frozen.Snapshot, nil
}

func copyOnWrite(*testing.T) *subject.Subject {
	return storeSubject(func() machine { return new(versioned) })
}

// journal compacts its commands in Restore, so equal states have different snapshots.
type journal struct {
	store
	log []command
}

func (m *journal) Apply(c command) int {
	if c.Add != 0 {
		m.log = append(m.log, c)
	}
	return m.store.Apply(c)
}

func (m *journal) Snapshot() ([]byte, error) { return json.Marshal(m.log) }

func (m *journal) Restore(data []byte) error {
	var log []command
	err := json.Unmarshal(data, &log)
	if err != nil {
		return err
	}
	*m = journal{}
	for _, c := range log {
		m.store.Apply(c)
	}
	for key, count := range m.counts {
		m.log = append(m.log, command{key, count})
	}
	return nil
}

func (m *journal) Digest() uint64 {
	hash := fnv.New64a()
	must(fmt.Fprint(hash, m.counts)) // fmt sorts the keys
	return hash.Sum64()
}

func digest(*testing.T) *subject.Subject {
	return storeSubject(func() machine { return new(journal) })
}
