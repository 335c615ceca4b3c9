package fsm

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/raft"

	"raftsim/internal/engine/application/direct"
	"raftsim/internal/model/statemachine"
	"raftsim/scenarios/subject"
)

// tally counts its writes, and holds a lock while a snapshot is open.
type tally struct {
	Writes, Index uint64
	traits        []string
	mu            sync.Mutex
}

func (s *tally) has(trait string) bool { return slices.Contains(s.traits, trait) }

func (s *tally) Apply(entry *raft.Log) any {
	if s.has("strict") && entry.Index <= s.Index {
		panic("repeated index")
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.has("records-index") {
		s.Index = entry.Index
	}
	if string(entry.Data) == "write" || s.has("read-writes") {
		s.Writes++
	}
	return s.Writes
}

func (s *tally) Snapshot() (raft.FSMSnapshot, error) {
	s.mu.Lock()
	return s, nil
}

func (s *tally) Persist(sink raft.SnapshotSink) error {
	if s.has("persist-panics") {
		panic("cannot persist")
	}
	return json.NewEncoder(sink).Encode(s)
}

func (s *tally) Release()                      { s.mu.Unlock() }
func (s *tally) Restore(r io.ReadCloser) error { return json.NewDecoder(r).Decode(s) }

func specOf(create func() raft.FSM) *statemachine.Spec {
	app := subject.Application[string, string]{
		Name: "tally", ReadOnly: func(c string) bool { return c == "read" },
		Generate: func(subject.Turn[string]) string { return "write" },
	}
	return Subject(app, create).Capabilities().Application
}

func newTally(traits string) *statemachine.Spec {
	return specOf(func() raft.FSM { return &tally{traits: strings.Fields(traits)} })
}

func TestQuerySteps(t *testing.T) {
	for traits, want := range map[string]string{
		"": "", "records-index": "", "records-index strict": "",
		"read-writes": "query-changes-state", "records-index read-writes": "query-changes-state",
	} {
		for _, text := range []string{
			`query "read"`,
			`apply "write"; query "read"`,
			`apply "read"; restart; query "read"; apply "write"`,
			`apply "write"; query "read"; restart; query "read"`,
			`miss "read"; query "read"; install; query "read"`,
		} {
			spec := newTally(traits)
			tester, got := direct.New(spec), ""
			f, _ := tester.Verify(must(statemachine.ParseSteps(spec, strings.ReplaceAll(text, ";", "\n"))))
			if f != nil {
				got = tester.Finding(f).Code
			}
			if got != want {
				t.Errorf("%q in %s: got %q, want %q", traits, text, got, want)
			}
		}
	}
}

func TestApplyMayWaitForPersist(t *testing.T) {
	check := func(t *testing.T) {
		m := newTally("").New()
		must(m.Apply("write"))
		persist := must(m.Prepare())
		if got := must(m.Apply("write")); got != "2" {
			t.Errorf("got %s, want 2", got)
		}
		if got := string(must(persist())); !strings.Contains(got, `"Writes":1`) {
			t.Errorf("got the snapshot %q, want one write", got)
		}
	}
	check(t)
	synctest.Test(t, check)
}

func TestPanicOfConcurrentPersistReachesTheCaller(t *testing.T) {
	m := newTally("persist-panics").New()
	must(m.Apply("write"))
	persist := must(m.Prepare())
	must(m.Apply("write"))
	defer func() {
		if got := recover(); got != "cannot persist" {
			t.Errorf("got the panic %v", got)
		}
	}()
	must(persist())
}

func TestCloseReleasesAnOpenSnapshot(t *testing.T) {
	fsm := new(tally)
	m := specOf(func() raft.FSM { return fsm }).New()
	must(m.Apply("write"))
	must(m.Prepare())
	m.Close()
	if !fsm.mu.TryLock() {
		t.Error("the snapshot is still open")
	}
}

// batchLog records the size of its largest batch, and the types with which its batches start and end.
type batchLog struct {
	tally
	largest int
	ends    map[[2]raft.LogType]bool
}

func (b *batchLog) ApplyBatch(entries []*raft.Log) []any {
	b.largest = max(b.largest, len(entries))
	b.ends[[2]raft.LogType{entries[0].Type, entries[len(entries)-1].Type}] = true
	return make([]any, len(entries))
}

func TestBatchesVary(t *testing.T) {
	fsm := &batchLog{ends: map[[2]raft.LogType]bool{}}
	m := specOf(func() raft.FSM { return fsm }).New()
	for n := 1; n < 200; n++ {
		if got := statemachine.LibraryOf(&m).Batch(slices.Repeat([]string{fmt.Sprint(n)}, n)); len(got) != n {
			t.Fatalf("got %d results for %d commands", len(got), n)
		}
	}
	if fsm.largest != raft.DefaultConfig().MaxAppendEntries || len(fsm.ends) != 4 {
		t.Errorf("the batches have up to %d entries, and the ends %v", fsm.largest, fsm.ends)
	}
}
