package raft

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// The tests of this file cross limits that no generated run reaches.

func TestTermBeyondTheLimitIsRefused(t *testing.T) {
	c, err := New(Config{
		ID: 1, Voters: []NodeID{1, 2}, Draw: func(uint64) uint64 { return 0 },
		Timeouts: Timeouts{ElectionMin: time.Second, ElectionMax: time.Second, Heartbeat: time.Millisecond},
	}, Restored{}, 0)
	require.NoError(t, err)
	m := Message{Kind: MsgAppendEntries, From: 2, To: 1, Incarnation: FirstIncarnation, Term: maxTerm + 1}
	require.ErrorIs(t, c.Step(0, &m), ErrMalformed)
	require.Zero(t, c.Term())
	m.Term = maxTerm
	require.NoError(t, c.Step(0, &m))
}

func TestCatchUpLimitsStopDoubling(t *testing.T) {
	const mebibyte = 1 << 20
	l := newLink(1)
	l.compact()
	for range maxDoublings + 3 {
		l.startSnapshot(&l.v, l.snapshot)
	}
	require.Equal(t, maxDoublings, l.catchUp.doublings)

	lead := leadership{leaderView: l.v, followers: []follower{l.follower}}
	snapshot := &Snapshot{Data: make([]byte, 2*mebibyte)} // doubled, it would allow twice maxRetainedBytes
	grow := func(mebibytes int) Index {
		for range mebibytes {
			l.v.log.push(&Entry{Index: l.v.log.last + 1, Term: 1, Data: snapshot.Data[:mebibyte]})
		}
		return lead.compactionLimit(l.v.log.last, snapshot)
	}
	require.Equal(t, l.snapshot.Index, grow(maxRetainedBytes/mebibyte-1))
	limit := grow(2)
	require.Equal(t, l.v.log.last, limit)
}
