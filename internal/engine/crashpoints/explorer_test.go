package crashpoints

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/drive"
)

// exhaust returns the descriptions of the states that a moment still has.
func exhaust(e *Explorer, m Moment) (points []string) {
	for {
		p, found := e.Next(m, func(uint64) uint64 { return 0 })
		if !found {
			return points
		}
		points = append(points, p.String())
	}
}

// replacement returns the changes that replace a file, from a serial on.
func replacement(serial uint64, temporary string) []drive.Change {
	return []drive.Change{
		{Serial: serial, Kind: drive.Create, Path: temporary},
		{Serial: serial + 1, Kind: drive.Write, Path: temporary, Size: 9, Grows: true},
		{Serial: serial + 2, Kind: drive.Rename, From: temporary, Path: "/state"},
	}
}

func TestEachStateIsTriedOnce(t *testing.T) {
	e, changes := New(), replacement(1, "/tmp1")
	require.Equal(t, []string{
		"between its last synced file operation and creating /tmp1",
		"between creating /tmp1 and writing /tmp1",
		"between creating /tmp1 and writing /tmp1, which tore that write of 9 B: the file grew, but no data arrived",
	}, exhaust(e, Moment{Pending: changes[:2], Syncing: "/tmp1"}))
	require.Equal(t, []string{"between writing /tmp1 and renaming /tmp1 to /state"},
		exhaust(e, Moment{Pending: changes[2:], Syncing: "/"}))
	require.Equal(t, []string{"between renaming /tmp1 to /state and its next file operation"}, exhaust(e, Moment{}))

	e.Begin()
	again := Moment{Pending: replacement(10, "/tmp2")[:2], Syncing: "/tmp2"}
	require.Empty(t, exhaust(e, again), "the names differ only in a counter")
	again.Guaranteed = true
	require.Len(t, exhaust(e, again), 2, "the node has replied before the sync")
	e.Activity = "another"
	require.Len(t, exhaust(e, again), 2, "a torn write is tried only once")
	require.Equal(t, 9, e.States())
}

func TestUnsyncedDataIsLostBehindALaterRename(t *testing.T) {
	changes := replacement(1, "/tmp")
	changes[1].Path = "/state"
	require.Contains(t, exhaust(New(), Moment{Pending: changes, Syncing: "/"}),
		"between renaming /tmp to /state and the end of the sync of /, and undid an unsynced operation: writing /state")
}

func TestRandomNamesAndStreamsAddFewStates(t *testing.T) {
	e := New()
	var stream []drive.Change
	for round := range uint64(200) {
		stream = append(stream, drive.Change{Serial: 10*round + 1, Kind: drive.Write, Path: "/out", Size: 9, Grows: true})
		name := fmt.Sprintf("/tmp%c%c", 'g'+round%20, 'g'+round/20)
		if len(stream) >= streamWrites {
			pending := append(stream[:len(stream):len(stream)], replacement(10*round+2, name)[:2]...)
			exhaust(e, Moment{Pending: pending, Syncing: name})
		}
	}
	require.Less(t, e.States(), 40)
}
