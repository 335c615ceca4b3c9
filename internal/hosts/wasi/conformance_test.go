package wasi

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// The modules in testdata are built from the .wat files with wat2wasm --enable-all.

// lateInput is a world whose stdin has data once the program has polled it.
type lateInput struct {
	idleWorld
	arrived bool
}

func (*lateInput) Clock(bool) time.Duration { return time.Second }

func (w *lateInput) Wait(_ time.Duration, reading bool) bool {
	w.arrived = reading
	return reading
}

func (w *lateInput) Read(p []byte) (int, Errno) {
	if !w.arrived {
		return 0, Again
	}
	return copy(p, "x"), Success
}

func runModule(t *testing.T, name string) Exit {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	p, err := Open("testdata/"+name+".wasm", 1<<20)
	require.NoError(t, err)
	defer func() { require.NoError(t, p.Close()) }()
	return p.Run(&lateInput{}, Start{Stream: true, Patience: 1000})
}

func TestValidModulesRun(t *testing.T) {
	for name, code := range map[string]uint32{
		"extconst": 0, "tailcall": 0, "start_loop": 0, "start_exit": 7, "poll_both": 2, "blocking_read": 0,
	} {
		require.Equal(t, Exit{Code: code}, runModule(t, name), name)
	}
}

func TestEndlessRecursionEnds(t *testing.T) {
	require.NotEmpty(t, runModule(t, "recursion").Spinning)
	require.NotEmpty(t, runModule(t, "tail_recursion").Spinning)
}

func TestThreadsAreNamed(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	_, err := Open("testdata/threads.wasm", 1<<20)
	require.ErrorContains(t, err, "needs threads")
	require.Contains(t, ThreadsHint("failed to spawn thread: Error { kind: Unsupported"), "needs threads")
}

func TestWorkingDirectoryIsPreopenedFirst(t *testing.T) {
	files := NewTree(0)
	files.Root.Put("etc", files.Folder(nil))
	files.Root.Put("lib", files.Folder(nil))
	files.Find("/etc").Put("app", files.Folder(nil))
	files.Find("/etc/app").Put("lib", files.Folder(nil)) // takes precedence over /lib
	i := &instance{start: Start{Files: files, Dir: "/etc/app"}}
	i.openFirst(false)
	var names []string
	for _, d := range i.open[3:] {
		names = append(names, d.preopened)
	}
	require.Equal(t, []string{".", "/etc/app", "/etc"}, names)
	require.Same(t, files.Find("/etc/app"), i.open[3].file)
}

// refusingStore records the writes that it sees, and refuses to truncate.
type refusingStore struct {
	Store
	writes []string
}

func (s *refusingStore) Write(_ *File, p []byte, at int64) Errno {
	s.writes = append(s.writes, fmt.Sprintf("%q at %d", p, at))
	return Success
}

func (*refusingStore) Cut(*File, int64) Errno { return Access }

func TestTreeLoadsLazilyAndNotifiesItsStore(t *testing.T) {
	tree, store, initial := NewTree(4), &refusingStore{}, []byte("abc")
	tree.Store = store
	tree.Root.Put("link", tree.Link("dir/file"))
	tree.Root.Put("dir", tree.Folder(func(dir *File) Errno {
		dir.Put("file", tree.Regular(3, func(f *File) Errno {
			f.Share(initial)
			return Success
		}))
		return Success
	}))
	require.Empty(t, tree.Find("/dir").Entries())
	f := tree.Find("/link")
	require.Equal(t, []Entry{{"file", f}}, tree.Find("/dir").Entries())
	size, _ := tree.Size(f)
	require.EqualValues(t, 3, size)
	require.Empty(t, f.Bytes())

	require.Equal(t, Success, tree.WriteAt(f, []byte("z"), 4))
	require.Equal(t, Success, tree.WriteAt(f, []byte("x"), 0))
	require.Equal(t, NoSpace, tree.WriteAt(f, []byte("123"), 5))
	require.Equal(t, Access, tree.Resize(f, 1))
	require.Equal(t, "xbc\x00z", string(f.Bytes()))
	require.Equal(t, "abc", string(initial))
	require.Equal(t, []string{`"\x00z" at 3`, `"x" at 0`}, store.writes)
	require.True(t, f.Changed())
	require.EqualValues(t, 2, tree.Room)
}
