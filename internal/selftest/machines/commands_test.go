package correct

import (
	"bytes"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"raftsim/scenarios/subject"
)

type signing struct {
	store
	key []byte
}

func (m *signing) Apply(c command) string {
	count := m.store.Apply(c)
	mac := hmac.New(sha256.New, m.key)
	must(fmt.Fprint(mac, c.Key, count))
	return fmt.Sprintf("%d.%x", count, mac.Sum(nil))
}

// signedResults gives all replicas one random key, so results agree only within a process.
func signedResults(*testing.T) *subject.Subject {
	key := []byte(rand.Text())
	return subject.Application[command, string]{
		Name:     "receipts",
		New:      func() subject.StateMachine[command, string] { return &signing{key: key} },
		Generate: generate[string],
	}.Subject()
}

// register swaps its value for the command.
type register struct{ value []byte }

func (m *register) Apply(value []byte) []byte {
	old := m.value
	m.value = bytes.Clone(value)
	return old
}

func (m *register) Snapshot() ([]byte, error) { return bytes.Clone(m.value), nil }

func (m *register) Restore(data []byte) error {
	m.value = data
	return nil
}

// binaryCommands has commands, results and snapshots that may be empty, span lines, or be invalid UTF-8.
func binaryCommands(*testing.T) *subject.Subject {
	const alphabet = "\x00\n\r #\"\\\x80\xffa"
	return subject.Application[[]byte, []byte]{
		Name: "register",
		New:  func() subject.StateMachine[[]byte, []byte] { return new(register) },
		Generate: func(t subject.Turn[[]byte]) []byte {
			value := make([]byte, t.Draw(12))
			for i := range value {
				value[i] = alphabet[t.Draw(len(alphabet))]
			}
			return value
		},
	}.Subject()
}

type acquire struct {
	Lock int
	Now  time.Time
	TTL  time.Duration
}

// leases expire by the timestamps of commands.
type leases map[int]time.Time

func (m leases) Apply(c acquire) bool {
	maps.DeleteFunc(m, func(_ int, until time.Time) bool { return !until.After(c.Now) })
	_, held := m[c.Lock]
	if !held {
		m[c.Lock] = c.Now.Add(c.TTL)
	}
	return !held
}

func (m leases) Snapshot() ([]byte, error) { return json.Marshal(m) }

func (m leases) Restore(data []byte) error {
	clear(m)
	return json.Unmarshal(data, &m)
}

func ttlSince(epoch func() time.Time) func(*testing.T) *subject.Subject {
	return func(*testing.T) *subject.Subject {
		start := epoch().UTC()
		ttls := []time.Duration{20 * time.Millisecond, 100 * time.Millisecond, 30 * time.Second, time.Hour}
		return subject.Application[acquire, bool]{
			Name: "leases",
			New:  func() subject.StateMachine[acquire, bool] { return leases{} },
			Generate: func(t subject.Turn[bool]) acquire {
				lock := t.Draw(len(ttls))
				return acquire{lock, start.Add(t.Now), ttls[lock]}
			},
		}.Subject()
	}
}

// quota counts requests per hour.
type quota struct {
	Hour time.Duration
	Used int
}

func (q *quota) Apply(now time.Duration) int {
	if hour := now.Truncate(time.Hour); hour > q.Hour {
		q.Hour, q.Used = hour, 0
	}
	q.Used++
	return q.Used
}

func (q *quota) Snapshot() ([]byte, error) { return json.Marshal(q) }
func (q *quota) Restore(data []byte) error { return json.Unmarshal(data, q) }

// virtualTimeModel omits the hourly reset from its model, because the scenario lasts only seconds.
func virtualTimeModel(*testing.T) *subject.Subject {
	return subject.Application[time.Duration, int]{
		Name:     "quota",
		New:      func() subject.StateMachine[time.Duration, int] { return new(quota) },
		Generate: func(t subject.Turn[int]) time.Duration { return t.Now },
		Model: porcupine.Model{
			Init: func() any { return 0 },
			Step: func(used, _, result any) (bool, any) { return result == used.(int)+1, result },
		},
	}.Subject()
}
