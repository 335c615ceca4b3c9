package sim_test

import (
	"bytes"
	"fmt"
	"runtime"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
	"raftsim/raft/wal"
	"raftsim/sim"
)

// Files that are removed leave their memory to others. What was read of them stays as it was all the same.
func TestWhatWasReadStaysAsItWas(t *testing.T) {
	type reading struct{ held, copied []byte }
	for seed := range uint64(20) {
		d := newDisker(t, seed)
		var all []reading
		hold := func(data []byte) { all = append(all, reading{data, slices.Clone(data)}) }
		var names []string
		for round := range 40 {
			name := fmt.Sprintf("f%02d", round)
			f := d.create(name)
			names = append(names, name)
			d.append(f, pattern(3000-50*round, byte(round)))
			if round%5 == 3 {
				require.NoError(t, f.Truncate(90))
			}
			d.append(f, pattern(400, byte(round)))
			require.NoError(t, f.Close())
			if len(names) > 3 {
				require.NoError(t, d.fs().Remove(names[0]))
				names = names[1:]
			}
			d.fs().SyncDir(2)
			d.settle()
			if round%6 == 5 {
				found := d.reboot()
				for _, data := range found.files {
					hold(data)
				}
				names = found.names
				// What a crash takes of a file is not what was read of it.
				f, err := d.fs().Open(names[len(names)-1])
				require.NoError(t, err)
				d.append(f, []byte("loose"))
				names = d.reboot().names
			}
		}
		for k, r := range all {
			require.True(t, bytes.Equal(r.copied, r.held), "seed %d: reading %d of %d", seed, k, len(all))
		}
	}
}

// The same goes for states that were listed.
func TestCrashStatesStayAsTheyWere(t *testing.T) {
	d := newDisker(t, 1)
	f := d.create("a")
	d.append(f, pattern(500, 1))
	f.Sync(1)
	d.settle()
	states := d.CrashStates(1)
	before := listed(states)
	require.NoError(t, f.Close())
	require.NoError(t, d.fs().Remove("a"))
	d.fs().SyncDir(2)
	d.settle()
	d.append(d.create("b"), pattern(500, 50))
	require.Equal(t, before, listed(states))
}

// And for what a node was furnished with, though it never reads it: other worlds may have the same bytes.
func TestFurnishedBytesStayAsTheyWere(t *testing.T) {
	for _, grows := range []bool{true, false} {
		d := newDisker(t, 1)
		var disk wal.FS
		id := d.AddAbsent(func(_ raftdef.NodeID, env sim.Env) (sim.Process, error) {
			disk = env.FS()
			return &actor{}, nil
		})
		given := pattern(500, 1)
		require.True(t, d.Furnish(id, sim.DiskState{{Name: "a", Data: given}}))
		require.True(t, d.Restart(id))
		d.settle()
		if grows {
			f, err := disk.Open("a")
			require.NoError(t, err)
			d.append(f, pattern(500, 2))
		} else {
			require.NoError(t, disk.Remove("a"))
			disk.SyncDir(1)
			d.settle()
		}
		f, err := disk.Create("b")
		require.NoError(t, err)
		d.append(f, pattern(400, 50))
		require.Equal(t, pattern(500, 1), given)
	}
}

// What a file was before it was cut is needed until the disk knows of the cut.
func TestACutFileKeepsItsMemory(t *testing.T) {
	d := newDisker(t, 1)
	f, whole := d.create("a"), pattern(500, 1)
	d.append(f, whole)
	f.Sync(1)
	d.fs().SyncDir(2)
	d.settle()
	require.NoError(t, f.Truncate(400))
	d.append(f, pattern(300, 2))
	d.append(d.create("b"), pattern(300, 3))
	d.SetDisk(1, sim.Disk{Unsynced: sim.FateLost})
	require.Equal(t, whole, d.reboot().files["a"])
}

// A node that writes files and removes them again needs no more memory than those take that are there.
func TestRemovedFilesLeaveTheirMemory(t *testing.T) {
	d := newDisker(t, 1)
	data := pattern(100_000, 1)
	write := func() {
		f := d.create("a")
		d.append(f, data)
		require.NoError(t, f.Close())
		require.NoError(t, d.fs().Remove("a"))
		d.fs().SyncDir(1)
		d.settle()
	}
	write()
	before := allocated()
	for range 100 {
		write()
	}
	require.Less(t, allocated()-before, uint64(20*len(data)))
}

// allocated is how many bytes the program has asked for so far.
func allocated() uint64 {
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.TotalAlloc
}
