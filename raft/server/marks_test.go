package server

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft"
)

func reopenMarks(t *testing.T, dir string) *marks {
	t.Helper()
	m, err := openMarks(dir)
	require.NoError(t, err)
	return m
}

func receiveMark(t *testing.T, m *marks, caller badge, mark uint64) uint64 {
	t.Helper()
	highest, err := m.receive(caller, mark)
	require.NoError(t, err)
	return highest
}

func TestMarksBelongToOneDirectory(t *testing.T) {
	dir, caller := t.TempDir(), badge{identity: 7, node: 2, incarnation: raft.FirstIncarnation}
	m := reopenMarks(t, dir)
	receiveMark(t, m, caller, 5)
	receiveMark(t, m, caller, 4) // a late call
	for _, other := range []badge{
		{identity: 8, node: 2, incarnation: raft.FirstIncarnation},
		{identity: 7, node: 3, incarnation: raft.FirstIncarnation},
		{identity: 7, node: 2, incarnation: 1 << 62},
	} {
		require.Zero(t, receiveMark(t, m, other, 0))
		receiveMark(t, m, other, 9)
	}
	require.EqualValues(t, 5, receiveMark(t, reopenMarks(t, dir), caller, 0))
}

func TestReceivedMarksAreBounded(t *testing.T) {
	m := reopenMarks(t, t.TempDir())
	for k := range raft.Incarnation(maxReceivedMarks) {
		m.Received = append(m.Received, receivedMark{Node: 2, Incarnation: k, Mark: 1})
	}
	receiveMark(t, m, badge{node: 2}, 2)
	receiveMark(t, m, badge{node: 3}, 1)
	require.Len(t, m.Received, maxReceivedMarks)
	require.EqualValues(t, 2, receiveMark(t, m, badge{node: 2}, 0), "a directory in use stays")
	require.Zero(t, receiveMark(t, m, badge{node: 2, incarnation: 1}, 0))
}

func TestCorruptMarksAreRefused(t *testing.T) {
	const stored = `54d279b6 {"sent":{"2":3},"received":[{"identity":"7","node":2,"incarnation":"1","mark":5}]}`
	dir := t.TempDir()
	path := filepath.Join(dir, marksFile)
	require.NoError(t, os.WriteFile(path, []byte(stored), 0o600))
	m := reopenMarks(t, dir)
	require.EqualValues(t, 3, m.last(2))
	require.EqualValues(t, 5, receiveMark(t, m, badge{identity: 7, node: 2, incarnation: 1}, 0))
	for k := range len(stored) {
		flipped := []byte(stored)
		flipped[k] ^= 1
		for _, text := range [][]byte{flipped, []byte(stored[:k])} {
			require.NoError(t, os.WriteFile(path, text, 0o600))
			_, err := openMarks(dir)
			require.ErrorContains(t, err, "is corrupt", "%q", text)
		}
	}
}

// receivedFrom returns the highest mark of another running node that this one has received.
func (r *running) receivedFrom(t *testing.T, other *running) uint64 {
	t.Helper()
	return receiveMark(t, r.marks, other.badgeFor(r.cfg.ID), 0)
}

func TestMarkThatIsNotDurableIsNotSent(t *testing.T) {
	t.Parallel()
	nodes := runCluster(t, 2, nil)
	put := func() { require.NoError(t, clientOf(t, nodes...).Session().Put(within(t), "key", "value")) }
	restart := func() {
		nodes[0].end()
		nodes[0] = run(t, nodes[0].cfg)
		put()
	}
	put()
	restart()
	eventually(t, "the start is marked", func() bool { return nodes[1].receivedFrom(t, nodes[0]) > 0 })
	nodes[0].end()
	obstacle := filepath.Join(nodes[0].cfg.Data, marksFile+".tmp")
	require.NoError(t, os.RemoveAll(obstacle))
	require.NoError(t, os.Mkdir(obstacle, 0o700))
	durable := reopenMarks(t, nodes[0].cfg.Data).last(2)
	for range 2 {
		restart()
		eventually(t, "the failure is logged", func() bool { return nodes[0].hasSaid("cannot record its progress") })
		require.LessOrEqual(t, nodes[1].receivedFrom(t, nodes[0]), durable)
	}
	require.NoError(t, os.Remove(obstacle))
	restart()
	eventually(t, "the start is marked", func() bool { return nodes[1].receivedFrom(t, nodes[0]) > durable })
}
