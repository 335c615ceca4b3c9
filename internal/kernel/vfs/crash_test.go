package vfs

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/kernel/disktest"
)

func ticket() uint64 { return 0 }

func newDisk() *disktest.Disk { return disktest.New(func(_ uint64, persist func()) { persist() }) }

func boot(tb testing.TB, disk Disk) (*FS, *Inode) {
	f := New(func() int64 { return 1 })
	root, err := f.Load(disk)
	require.NoError(tb, err)
	f.Attach("/data", root)
	return f, root
}

func readAll(tb testing.TB, n *Inode) []byte {
	b := make([]byte, n.Size())
	_, err := n.Read(b, 0)
	require.NoError(tb, err)
	return b
}

func sectorOf(b []byte, at int) (sector [sectorSize]byte) {
	copy(sector[:], b[min(at, len(b)):])
	return sector
}

func TestCrashLeavesEachSectorInAStateSinceTheLastSync(t *testing.T) {
	torn := 0
	for seed := range uint64(100) {
		r, disk := rand.New(rand.NewPCG(seed, 0)), newDisk()
		f, root := boot(t, disk)
		n, err := f.Create(Location{Dir: root, Name: "f"}, TypeRegular|0o600, "")
		require.NoError(t, errors.Join(err, root.SyncTree(ticket)))
		var want []byte
		history := [][]byte{nil}
		for range 60 {
			at, size := r.IntN(6000), 1+r.IntN(1500)
			next := slices.Concat(want, make([]byte, 7500))
			disk.Full = r.IntN(10) == 0
			switch r.IntN(8) {
			case 0:
				if n.Sync(0, 0, ticket) == nil {
					history = nil
				}
			case 1:
				if n.Truncate(int64(at)) == nil {
					want = next[:at]
				}
			case 2:
				disk.Crash(func(int) int { return 0 }, func(b []byte) []byte {
					for range len(b) / 1000 {
						b[r.IntN(len(b))]++
					}
					return b[:r.IntN(len(b)+1)]
				})
				_, root = boot(t, disk)
				n = root.Child("f")
				want = readAll(t, n)
				require.True(t, slices.ContainsFunc(history, func(b []byte) bool { return len(b) <= len(want) }))
				for at := 0; at < len(want); at += sectorSize {
					// A surviving truncation may also have cut an older state short.
					got := sectorOf(want, at)
					require.True(t, slices.ContainsFunc(history, func(b []byte) bool {
						return slices.ContainsFunc(history, func(cut []byte) bool {
							return sectorOf(b[:min(len(b), len(cut))], at) == got
						})
					}), "seed %d, offset %d", seed, at)
				}
				if !slices.ContainsFunc(history, func(b []byte) bool { return bytes.Equal(b, want) }) {
					require.Greater(t, len(history), 1, "seed %d changed a synced file", seed)
					torn++
				}
				history = nil
			default:
				copy(next[at:], bytes.Repeat([]byte{byte(r.IntN(5))}, size))
				if n.Write(next[at:at+size], int64(at)) == nil {
					want = next[:max(len(want), at+size)]
				}
			}
			history = append(history, want)
			require.True(t, bytes.Equal(want, readAll(t, n)), "seed %d", seed)
		}
	}
	assert.Positive(t, torn)
}

func describe(t *testing.T, n *Inode) string {
	text := fmt.Sprintf("%d %o %d %q", n.Number, n.Mode, n.Links, n.Target)
	names, err := n.Names()
	require.NoError(t, err)
	for _, name := range names {
		text += fmt.Sprintf(" (%q %s)", name, describe(t, n.Child(name)))
	}
	return text
}

func TestCrashKeepsAPrefixOfNameChanges(t *testing.T) {
	paths := []string{"a", "b", "c \n\xff", "a/a", "a/b", "b/a"}
	for seed := range uint64(60) {
		r, disk := rand.New(rand.NewPCG(seed, 0)), newDisk()
		f, root := boot(t, disk)
		var history []string
		for range 150 {
			history = append(history, describe(t, root))
			from, fromErr := f.Resolve(root, paths[r.IntN(len(paths))], false)
			to, toErr := f.Resolve(root, paths[r.IntN(len(paths))], false)
			err := errors.Join(fromErr, toErr)
			switch op := r.IntN(10); {
			case err != nil:
			case op == 0:
				history, err = nil, root.Sync(0, 0, ticket)
			case op == 1:
				disk.Crash(func(n int) int { return r.IntN(n + 1) }, slices.Clone)
				f, root = boot(t, disk)
				require.Contains(t, history, describe(t, root), "seed %d", seed)
				history = nil
			case from.Inode == nil && op == 2:
				_, err = f.Create(from, TypeSymlink|0o777, "x/y")
			case from.Inode == nil:
				_, err = f.Create(from, []uint32{TypeRegular, TypeDir}[op%2]|0o700, "")
			case op == 2:
				err = from.Inode.Chmod(0o700 | r.Uint32N(64))
			case op == 3:
				err = f.Link(to, from.Inode)
			case op == 4:
				err = f.Remove(from, from.Inode.Is(TypeDir))
			default:
				err = f.Rename(from, to)
			}
			require.NotErrorIs(t, err, syscall.EIO, "seed %d", seed)
		}
	}
}

func FuzzReplaySkipsDamage(f *testing.F) {
	writer := &Inode{journal: journal{log: "log"}}
	writer.record(recordResize, 0, nil)
	writer.recordWrite([]byte("intact"), 0)
	for cut := range writer.pending {
		f.Add(writer.pending[:cut])
	}
	f.Fuzz(func(t *testing.T, damage []byte) {
		n := &Inode{fs: &FS{}}
		n.replay(slices.Concat(damage, writer.pending))
		require.Equal(t, "intact", string(readAll(t, n)))
	})
}
