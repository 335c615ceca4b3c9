// Package found reproduces the bugs in docs/bugs/hashicorp-raft.md with the library alone.
// Each test passes while its bug exists.
package found

import (
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

type discardFSM struct{ raft.FSM }

func (discardFSM) Apply(*raft.Log) any         { return nil }
func (discardFSM) Restore(io.ReadCloser) error { return nil }

// follower is a node that never campaigns. The test plays its peers.
type follower struct {
	*raft.InmemTransport
	t         *testing.T
	raft      *raft.Raft
	peer      *raft.InmemTransport
	heartbeat func(raft.RPC)
}

func (f *follower) SetHeartbeatHandler(handle func(raft.RPC)) { f.heartbeat = handle }

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func config() *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID = "follower"
	c.LogOutput = io.Discard
	c.HeartbeatTimeout, c.ElectionTimeout = time.Hour, time.Hour
	return c
}

func start(t *testing.T, c *raft.Config, logs raft.LogStore, stable raft.StableStore) *follower {
	return startWith(t, c, discardFSM{}, logs, stable, raft.NewInmemSnapshotStore())
}

func startWith(
	t *testing.T, c *raft.Config, fsm raft.FSM, logs raft.LogStore, stable raft.StableStore, snapshots raft.SnapshotStore,
) *follower {
	f := &follower{t: t}
	_, f.InmemTransport = raft.NewInmemTransport("follower")
	_, f.peer = raft.NewInmemTransportWithTimeout("peer", time.Minute)
	f.peer.Connect("follower", f.InmemTransport)
	var err error
	f.raft, err = raft.NewRaft(c, fsm, logs, stable, snapshots, f)
	check(t, err)
	t.Cleanup(func() { check(t, f.raft.Shutdown().Error()) })
	return f
}

func header(from string) raft.RPCHeader {
	return raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(from), Addr: []byte(from)}
}

// appendEntries sends the entries from first to last. They and their predecessor have the given term.
func (f *follower) appendEntries(term, first, last uint64) bool {
	req := &raft.AppendEntriesRequest{RPCHeader: header("a"), Term: term, PrevLogEntry: first - 1, PrevLogTerm: term}
	for i := first; i <= last; i++ {
		req.Entries = append(req.Entries, &raft.Log{Index: i, Term: term})
	}
	var resp raft.AppendEntriesResponse
	check(f.t, f.peer.AppendEntries("follower", "follower", req, &resp))
	return resp.Success
}

func (f *follower) installSnapshot(term, index uint64) {
	req := &raft.InstallSnapshotRequest{
		RPCHeader: header("a"), SnapshotVersion: raft.SnapshotVersionMax, Term: term,
		LastLogIndex: index, LastLogTerm: term, Configuration: raft.EncodeConfiguration(raft.Configuration{}),
	}
	check(f.t, f.peer.InstallSnapshot("follower", "follower", req, &raft.InstallSnapshotResponse{}, strings.NewReader("")))
}

// requestVote sets LeadershipTransfer only so that the test need not wait for the follower's heartbeat timeout.
func (f *follower) requestVote(from string, term, lastIndex, lastTerm uint64) bool {
	req := &raft.RequestVoteRequest{
		RPCHeader: header(from), Term: term, LastLogIndex: lastIndex, LastLogTerm: lastTerm, LeadershipTransfer: true,
	}
	var resp raft.RequestVoteResponse
	check(f.t, f.peer.RequestVote("follower", "follower", req, &resp))
	return resp.Granted
}

// faultyStore calls a hook before each write, and fails the write if the hook does.
type faultyStore struct {
	*raft.InmemStore
	before func(key string, number uint64) error
}

func (s faultyStore) Set(key, value []byte) error {
	if err := s.before(string(key), 0); err != nil {
		return err
	}
	return s.InmemStore.Set(key, value)
}

func (s faultyStore) SetUint64(key []byte, number uint64) error {
	if err := s.before(string(key), number); err != nil {
		return err
	}
	return s.InmemStore.SetUint64(key, number)
}

var errCrash = errors.New("crash")

func TestSnapshotKeepsConflictingEntries(t *testing.T) {
	store := raft.NewInmemStore()
	f := start(t, config(), store, store)
	f.appendEntries(1, 1, 12)
	f.installSnapshot(2, 10)
	if f.appendEntries(2, 11, 11) {
		t.Error("fixed: the follower accepts the entry after the snapshot")
	}
	if !f.requestVote("b", 3, 12, 1) {
		t.Error("fixed: the follower rejects a candidate that lacks the snapshot's entries")
	}
}

func TestEntryAfterSnapshotIsRejected(t *testing.T) {
	c := config()
	c.TrailingLogs = 2
	store := raft.NewInmemStore()
	f := start(t, c, store, store)
	f.appendEntries(1, 1, 12)
	f.installSnapshot(1, 10)
	if f.appendEntries(1, 11, 13) {
		t.Error("fixed: the follower accepts entries that match its snapshot and its log")
	}
}

func TestHeartbeatRaceLowersTheTerm(t *testing.T) {
	var f *follower
	store := faultyStore{raft.NewInmemStore(), func(key string, term uint64) error {
		if key == "CurrentTerm" && term == 2 { // a heartbeat of term 3 overtakes this write
			heartbeat := &raft.AppendEntriesRequest{RPCHeader: header("b"), Term: 3}
			f.heartbeat(raft.RPC{Command: heartbeat, RespChan: make(chan raft.RPCResponse, 1)})
		}
		return nil
	}}
	f = start(t, config(), store, store)
	f.appendEntries(2, 1, 1)
	if f.raft.CurrentTerm() != 2 {
		t.Error("fixed: the term stays at 3")
	}
}

func TestTornVoteSkipsTheLogCheck(t *testing.T) {
	crashing := false
	store := faultyStore{raft.NewInmemStore(), func(key string, _ uint64) error {
		if crashing && key == "LastVoteCand" {
			return errCrash
		}
		return nil
	}}
	f := start(t, config(), store, store)
	f.requestVote("b", 1, 0, 0)
	f.appendEntries(2, 1, 5)
	crashing = true
	f.requestVote("a", 3, 5, 2)
	check(t, f.raft.Shutdown().Error())
	if !start(t, config(), store, store.InmemStore).requestVote("b", 3, 0, 0) {
		t.Error("fixed: the follower rejects a candidate with an empty log")
	}
}

type crashingLog struct{ raft.LogStore }

func (crashingLog) StoreLog(*raft.Log) error { return errCrash }

func TestInterruptedBootstrapCannotBeRepeated(t *testing.T) {
	store, snapshots := raft.NewInmemStore(), raft.NewInmemSnapshotStore()
	members := raft.Configuration{Servers: []raft.Server{{ID: "follower", Address: "follower"}}}
	if raft.BootstrapCluster(config(), crashingLog{store}, store, snapshots, nil, members) == nil {
		t.Fatal("the first bootstrap must fail")
	}
	if err := raft.BootstrapCluster(config(), store, store, snapshots, nil, members); err != raft.ErrCantBootstrap {
		t.Errorf("fixed: the second bootstrap returns %v", err)
	}
}
