package fsmtable

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"raftsim/scenarios/subject"
)

// server is the only voter of a real cluster, so it stays the leader on a machine of any speed.
type server struct {
	row
	*raft.Raft
	t         *testing.T
	fsm       raft.FSM
	record    *record
	logs      *raft.InmemStore
	snapshots *snapshotStore
	random    *rand.Rand
	// model is the model's state after the commands so far.
	model any
}

// runInLibrary takes an FSM through the life of a server, and returns its first failure or "".
func runInLibrary(t *testing.T, r row) string {
	s := &server{
		row: r, t: t, record: &record{responses: map[uint64]any{}}, logs: raft.NewInmemStore(),
		snapshots: &snapshotStore{SnapshotStore: raft.NewInmemSnapshotStore()},
		random:    rand.New(rand.NewPCG(1, 1)), model: app.Model.Init(),
	}
	s.start()
	defer s.stop()
	if err := s.Snapshot().Error(); !errors.Is(err, raft.ErrNothingNewToSnapshot) {
		t.Fatalf("got %v for a snapshot before the first entry", err)
	}
	s.must(s.BootstrapCluster(raft.Configuration{Servers: []raft.Server{{ID: "a", Address: "a"}}}).Error())
	<-s.LeaderCh()
	if !r.writesFirst {
		s.must(s.Barrier(0).Error())
		s.must(s.Snapshot().Error())
		s.restart()
	}
	for _, phase := range []func(){s.addMember, s.restart, s.discardSnapshot, s.persistLate, s.restart, s.rollBack} {
		for serial := range 80 {
			s.send(app.Generate(subject.Turn[string]{Serial: serial, Draw: s.random.IntN}))()
		}
		phase()
		if s.record.firstFailure() != "" {
			break
		}
	}
	return s.record.firstFailure()
}

func (s *server) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *server) start() {
	const timeout = 10 * time.Millisecond
	c := raft.DefaultConfig()
	c.LocalID, c.LogOutput = "a", io.Discard
	c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout = timeout, timeout, timeout
	_, transport := raft.NewInmemTransport("a")
	s.fsm = s.create()
	node, err := raft.NewRaft(c, s.record.watch(s.fsm), s.logs, s.logs, s.snapshots, transport)
	s.must(err)
	s.Raft = node
}

func (s *server) stop() {
	s.must(s.Shutdown().Error())
	if closer, ok := s.fsm.(interface{ Close() }); ok {
		closer.Close()
	}
}

// send submits a command. await checks its response against the model.
func (s *server) send(c command) (await func()) {
	data, err := json.Marshal(c)
	s.must(err)
	future := s.Apply(data, 0)
	return func() {
		s.must(future.Error())
		ok, next := step(s.model, c, fmt.Sprint(future.Response()))
		if !ok {
			s.record.fail("%s %v to %v in the state %q", wrongResponse, future.Response(), c, s.model)
		}
		s.model = next
	}
}

func (s *server) addMember() { s.must(s.AddNonvoter("b", "b", 0, 0).Error()) }

// restart has a new FSM restore the latest snapshot, if any, and apply the later entries in full batches.
func (s *server) restart() {
	s.stop()
	s.start()
	<-s.LeaderCh()
	s.must(s.Barrier(0).Error())
}

func (s *server) discardSnapshot() {
	s.snapshots.beforeCreate = func() error { return errors.New("the disk is full") }
	if s.Snapshot().Error() == nil {
		s.t.Fatal("the snapshot was kept")
	}
	s.snapshots.beforeCreate = nil
}

// persistLate submits a command between Snapshot and Persist.
func (s *server) persistLate() {
	captured, resume, done := make(chan struct{}), make(chan error), make(chan error)
	s.snapshots.beforeCreate = func() error {
		close(captured)
		return <-resume
	}
	go func() { done <- s.Snapshot().Error() }()
	select {
	case err := <-done:
		s.record.fail("%v", err)
	case <-captured:
		await := s.send(command{"append", "a", "late"})
		if s.blocks {
			defer await()
		} else {
			await()
		}
		close(resume)
		s.must(<-done)
	}
	s.snapshots.beforeCreate = nil
}

// rollBack restores a snapshot into an FSM that has a further key.
func (s *server) rollBack() {
	s.send(command{Op: "delete", Key: "a"})()
	saved, taken := s.model, s.Snapshot()
	s.must(taken.Error())
	meta, content, err := taken.Open()
	s.must(err)
	s.send(command{"put", "a", "lost"})()
	s.must(errors.Join(s.Restore(meta, content, 0), content.Close()))
	s.model = saved
	s.send(command{Op: "get", Key: "a"})()
}

// snapshotStore can delay or fail the step between an FSM's Snapshot and its Persist.
type snapshotStore struct {
	raft.SnapshotStore
	beforeCreate func() error
}

func (s *snapshotStore) Create(
	version raft.SnapshotVersion, index, term uint64, c raft.Configuration, changed uint64, transport raft.Transport,
) (raft.SnapshotSink, error) {
	if s.beforeCreate != nil {
		if err := s.beforeCreate(); err != nil {
			return nil, err
		}
	}
	return s.SnapshotStore.Create(version, index, term, c, changed, transport)
}
