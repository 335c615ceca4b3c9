package replica_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft"
	"raftsim/raft/kv"
	"raftsim/raft/replica"
)

// resultsAtLimit is the number of the largest results that a small store keeps.
const resultsAtLimit = kv.MinResultLimit / kv.MaxValue

var largest = strings.Repeat("v", kv.MaxValue)

// failedCAS is a small request whose result is the value of k.
func failedCAS(session kv.SessionID) kv.Request {
	return kv.Request{Session: session, Seq: 1, Op: kv.CAS, Key: "k", Value: "new"}
}

// execute commits a request a millisecond later, and returns its answer.
func (n *node) execute(q kv.Request) answer {
	n.t.Helper()
	n.forget()
	n.now += ms
	n.Request(1, &q)
	n.commit()
	require.Len(n.t, n.answers, 1)
	return n.answers[0]
}

func TestLargeResultsExpireTheOldestSessions(t *testing.T) {
	n := startLeader(t, nil)
	n.execute(put(1, 1, "k", largest))
	const first, last = 100, 100 + resultsAtLimit
	for id := kv.SessionID(first); id < last; id++ {
		n.execute(failedCAS(id))
	}
	n.execute(put(1, 2, "other", "v"))
	require.Equal(t, resultsAtLimit+1, n.Store().Sessions(), "the limit itself is allowed")

	n.execute(failedCAS(last))
	n.beat(ms)
	n.commit()
	const kept = resultsAtLimit - resultsAtLimit/8
	require.Equal(t, kept*kv.MaxValue, n.Store().ResultBytes())
	require.Equal(t, kv.OK, n.execute(put(1, 3, "k", "")).Status, "a session in use stays")
	require.Len(t, n.execute(failedCAS(last-kept+1)).Result.Value, kv.MaxValue, "a retry gets its result")
	require.Equal(t, kv.Expired, n.execute(failedCAS(last-kept)).Status)
	require.Empty(t, n.Store().Get("k"), "a second execution would have swapped")
}

func TestResultsMayBeAsLargeAsTheStore(t *testing.T) {
	n := startLeader(t, nil)
	const keys = resultsAtLimit + 2
	for k := range uint64(keys) {
		n.execute(put(1, k+1, strings.Repeat("k", int(k+1)), largest))
	}
	for id := range kv.SessionID(keys) {
		n.execute(failedCAS(100 + id))
	}
	n.beat(ms)
	n.commit()
	require.Equal(t, keys*kv.MaxValue, n.Store().ResultBytes())
}

// follow makes a follower of n2 apply these commands, and finish its writes.
func (n *node) follow(commands ...[]byte) {
	last := n.Core().Status().LastIndex
	a := raft.AppendEntries{PrevIndex: last, PrevTerm: 1, Commit: last + raft.Index(len(commands))}
	for k, data := range commands {
		index := last + 1 + raft.Index(k)
		a.Entries = append(a.Entries, raft.Entry{Index: index, Term: 1, Kind: raft.EntryCommand, Data: data})
	}
	n.heartbeat(2, 1, a)
	n.sync()
}

// followerWithExcessResults has applied the log of a leader that does not limit results, and a snapshot is due.
func followerWithExcessResults(t *testing.T) *node {
	t.Helper()
	const sessions = 2*resultsAtLimit + 1
	n := startFollower(t, every(sessions, 0))
	commands := [][]byte{kv.Encode(nil, new(put(1, 1, "k", largest)), 0)}
	for id := range kv.SessionID(sessions) {
		commands = append(commands, kv.Encode(nil, new(failedCAS(100+id)), 0))
	}
	n.follow(commands...)
	require.Equal(t, sessions*kv.MaxValue, n.Store().ResultBytes())
	return n
}

func TestSnapshotWaitsForExcessResultsToExpire(t *testing.T) {
	n := followerWithExcessResults(t)
	require.Zero(t, n.LatestSnapshot())
	n.follow(kv.EncodeExpiry(nil, kv.Expiry{Keep: 1}, 0))
	require.Equal(t, n.Core().Applied(), n.LatestSnapshot())
}

func TestSnapshotWaitsOnlyWhileTheLogIsSmallerThanTheResults(t *testing.T) {
	n := followerWithExcessResults(t)
	for seq := uint64(2); seq <= 2*resultsAtLimit+1; seq++ {
		require.Zero(t, n.LatestSnapshot())
		n.follow(kv.Encode(nil, new(put(1, seq, "k", largest)), 0))
	}
	require.NotZero(t, n.LatestSnapshot())
}

func TestEarlySnapshotCountsResultsAndKeepsFewEntries(t *testing.T) {
	const size, readers = 1000, 9
	n := startLeader(t, func(o *replica.Options) {
		every(1000, 100)(o)
		o.SnapshotBytes = 3 * size
	})
	value := strings.Repeat("v", size)
	n.execute(put(1, 1, "k", value))
	for id := range kv.SessionID(readers) {
		n.execute(failedCAS(100 + id))
	}
	for seq := uint64(2); seq <= 1+readers; seq++ {
		require.Zero(t, n.LatestSnapshot(), "the log is smaller than a snapshot")
		n.execute(put(1, seq, "k", value))
	}
	n.sync()
	require.Equal(t, n.Core().Applied(), n.LatestSnapshot())
	require.InDelta(t, 5, int(n.LatestSnapshot()-n.Core().Status().Base), 1, "three tenths of 20 entries")
}
