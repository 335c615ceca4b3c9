package wal

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
)

// noted is a disk with a log of three segments, the newest of which holds several batches, and a note.
func noted(t *testing.T) *disk {
	t.Helper()
	n, _ := boot(t, &disk{}, Options{SegmentBytes: 300})
	n.save(hard(1, 1))
	for i := range raftdef.Index(12) {
		n.save(nil, entry(i+1, 1, "some data"))
		n.endAll()
	}
	require.Len(t, n.disk.files, 3)
	return n.disk
}

func TestALogThatLostItsEndIsRefused(t *testing.T) {
	for what, lose := range map[string]func(d *disk){
		"one batch":       func(d *disk) { d.newest().data = d.newest().data[:len(d.newest().data)-56] },
		"a third":         func(d *disk) { d.newest().data = d.newest().data[:len(d.newest().data)/3] },
		"all bytes":       func(d *disk) { d.newest().data = nil },
		"a segment":       func(d *disk) { d.newest().removed = true },
		"the whole log":   func(d *disk) { d.files = nil },
		"it was disowned": func(d *disk) { l, _, err := Open(d, Options{}); require.NoError(t, err); l.Disown() },
	} {
		t.Run(what, func(t *testing.T) {
			d := noted(t)
			lose(d)
			before := d.clone().contents()
			var lost *LostError
			for range 2 {
				_, _, err := Open(d, Options{})
				require.ErrorAs(t, err, &lost)
			}
			require.Equal(t, before, d.clone().contents(), "nothing is altered")
			d.note = nil
			_, _, err := Open(d, Options{})
			require.NoError(t, err, "where there is no note it passes for a torn tail")
		})
	}
}

func TestANoteThatIsBehindIsRenewed(t *testing.T) {
	d := noted(t)
	latest := d.note
	for _, note := range [][]byte{nil, {1}, make([]byte, NoteBytes), slices.Repeat([]byte{9}, NoteBytes)} {
		d.note = note
		_, _, err := Open(d, Options{})
		require.NoError(t, err, "a note of another version, or none, says nothing")
		require.Equal(t, latest, d.note)
	}
	d.newest().data[len(d.newest().data)-1] ^= 1
	var damaged *CorruptError
	_, _, err := Open(d, Options{})
	require.ErrorAs(t, err, &damaged, "the bytes are there")
	d.failing = "noted"
	_, _, err = Open(d, Options{})
	require.ErrorIs(t, err, errDisk)
}

// raftd recover rebuilds a cluster from these entries.
func TestReadReturnsTheRestOfALogThatLostItsEnd(t *testing.T) {
	d := noted(t)
	d.newest().data = d.newest().data[:len(d.newest().data)-1]
	found, err := Read(d, Options{})
	require.ErrorAs(t, err, new(*LostError))
	require.Len(t, found.Entries, 11)
}
