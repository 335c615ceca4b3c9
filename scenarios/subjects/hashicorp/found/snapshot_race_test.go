package found

import (
	"io"
	"testing"

	"github.com/hashicorp/raft"
)

// slowSnapshotFSM closes persisting when it begins to save a snapshot, and finishes once resume is closed.
type slowSnapshotFSM struct {
	discardFSM
	persisting, resume chan struct{}
}

func (f slowSnapshotFSM) Snapshot() (raft.FSMSnapshot, error) { return f, nil }

func (slowSnapshotFSM) Release() {}

func (f slowSnapshotFSM) Persist(sink raft.SnapshotSink) error {
	close(f.persisting)
	<-f.resume
	return sink.Close()
}

func TestOwnSnapshotUndoesAnInstalledOne(t *testing.T) {
	snapshots, err := raft.NewFileSnapshotStore(t.TempDir(), 2, io.Discard)
	check(t, err)
	fsm, store := slowSnapshotFSM{persisting: make(chan struct{}), resume: make(chan struct{})}, raft.NewInmemStore()
	f := startWith(t, config(), fsm, store, store, snapshots)
	f.installSnapshot(1, 10)
	own := f.raft.Snapshot()
	<-fsm.persisting
	f.installSnapshot(1, 20)
	close(fsm.resume)
	check(t, own.Error())
	if f.appendEntries(1, 21, 21) {
		t.Error("fixed: the follower accepts the entry after the installed snapshot")
	}
	if !f.requestVote("b", 2, 10, 1) {
		t.Error("fixed: the follower rejects a candidate that lacks the installed snapshot's entries")
	}
}
