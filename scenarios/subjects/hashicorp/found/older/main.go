// Command older shows, with the library alone, that a follower installs a snapshot older than its state and panics at
// the next commit. It uses TrailingLogs: 0, or with -monotonic the default TrailingLogs and a raft.MonotonicLogStore.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/hashicorp/raft"
)

// count is a state machine that counts entries.
type count struct{ n int }

func (c *count) Apply(*raft.Log) any                 { c.n++; return nil }
func (c *count) Snapshot() (raft.FSMSnapshot, error) { return &count{c.n}, nil }
func (c *count) Release()                            {}
func (c *count) Persist(to raft.SnapshotSink) error {
	_, err := fmt.Fprint(to, c.n)
	return errors.Join(err, to.Close())
}
func (c *count) Restore(from io.ReadCloser) error {
	_, err := fmt.Fscan(from, &c.n)
	fmt.Println("the state machine goes back to entry", c.n)
	return err
}

type monotonicStore struct{ raft.LogStore }

func (monotonicStore) IsMonotonic() bool { return true }

func main() {
	monotonic := flag.Bool("monotonic", false, "use a MonotonicLogStore and the default TrailingLogs")
	flag.Parse()
	address, t := raft.NewInmemTransport("follower")
	_, leader := raft.NewInmemTransport("leader")
	leader.Connect(address, t)
	c := raft.DefaultConfig()
	c.LocalID = "follower"
	c.LogLevel = "ERROR"
	var log raft.LogStore = raft.NewInmemStore()
	if *monotonic {
		log = monotonicStore{log}
	} else {
		c.TrailingLogs = 0
	}
	r, err := raft.NewRaft(c, &count{}, log, raft.NewInmemStore(), raft.NewInmemSnapshotStore(), t)
	check(err)

	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("leader"), Addr: []byte("leader")}
	appendTo := func(from, to uint64) {
		q := &raft.AppendEntriesRequest{RPCHeader: header, Term: 1, PrevLogEntry: from - 1, PrevLogTerm: min(from-1, 1), LeaderCommitIndex: to}
		for k := from; k <= to; k++ {
			q.Entries = append(q.Entries, &raft.Log{Index: k, Term: 1})
		}
		var a raft.AppendEntriesResponse
		check(leader.AppendEntries("follower", address, q, &a))
		fmt.Printf("entries %d to %d: accepted is %t\n", from, to, a.Success)
	}
	appendTo(1, 25)
	for r.AppliedIndex() < 25 {
		time.Sleep(time.Millisecond)
	}
	check(r.Snapshot().Error()) // its own, of entry 25; none are left in the log
	old := &raft.InstallSnapshotRequest{RPCHeader: header, SnapshotVersion: raft.SnapshotVersionMax, Term: 1, LastLogIndex: 20, LastLogTerm: 1, Size: 2,
		Configuration: raft.EncodeConfiguration(raft.Configuration{})}
	check(leader.InstallSnapshot("follower", address, old, &raft.InstallSnapshotResponse{}, strings.NewReader("20")))
	appendTo(26, 26)
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
