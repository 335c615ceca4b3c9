package exec_test

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/wasi"
	"raftsim/internal/hosts/wasi/exec"
	"raftsim/internal/hosts/wasi/guest"
	"raftsim/internal/util/tier"
)

// stage plays the program in testdata in a folder of its own.
type stage struct {
	program *wasi.Program
	dir     string
}

func (s *stage) command(args ...string) *exec.Command {
	return &exec.Command{
		Program: s.program, Args: append([]string{"guest"}, args...), Dir: exec.GuestPath(s.dir), Files: exec.NewFiles(),
		In: exec.NewInput(strings.NewReader("some input")), Env: []string{"HELLO=there"},
	}
}

func (s *stage) run(seed uint64, args ...string) (exec.Outcome, string) {
	var out bytes.Buffer
	o := s.command(args...).Run(seed, &out, &out)
	return o, out.String()
}

func TestExec(t *testing.T) {
	tier.Require(t, tier.CI) // it compiles the standard library for WASI
	program := guest.Open(t, "testdata/guest", 64<<20)
	for name, test := range map[string]func(*testing.T, *stage){
		"a seed decides all": seeds, "files": files, "input": input, "ways to end": ends, "what WASI has not": beyond, "kept files": kept,
	} {
		t.Run(name, func(t *testing.T) {
			dir, err := filepath.EvalSymlinks(t.TempDir())
			require.NoError(t, err)
			test(t, &stage{program, dir})
		})
	}
}

func seeds(t *testing.T, s *stage) {
	seen, same := map[string]uint64{}, 0
	for seed := range uint64(20) {
		o, first := s.run(seed, "world", "x", "y z")
		require.False(t, o.Failed(), o.Why())
		require.Contains(t, first, "1h0m0s ")
		require.Contains(t, first, " there [x y z]\n")
		again, second := s.run(seed, "world", "x", "y z")
		require.Equal(t, first, second)
		require.Equal(t, o.Lasted, again.Lasted)
		if _, ok := seen[first]; ok {
			same++
		}
		seen[first] = seed
	}
	require.Zero(t, same, "seeds that play the same")
	calm, _ := s.run(0, "world")
	require.Less(t, calm.Lasted-time.Hour, 20*time.Millisecond, "seed 0 delays nothing")
}

func files(t *testing.T, s *stage) {
	require.NoError(t, os.WriteFile(filepath.Join(s.dir, "there"), []byte("x"), 0o666))
	o, out := s.run(1, "files")
	require.False(t, o.Failed(), "%s\n%s", o.Why(), out)
	require.Equal(t, `make: <nil>
again: File exists
write: <nil>
open: <nil>
append: <nil>
write into what is appended to: os: invalid use of WriteAt on file opened with O_APPEND
sync: <nil>
close: <nil>
overwrite: <nil>
leave a hole: <nil>
seek: <nil>
read "\x00\x00\x00!": <nil>
cut: <nil>
link: <nil>
through a link "Jello world\x00": <nil>
move: <nil>
remove what is not empty: Directory not empty
look where it was: No such file or directory
make what is there: File exists
into itself: rename a a/moved/a: Invalid argument
a 0 true <nil>
a/link 5 false <nil>
a/moved 0 true <nil>
a/moved/c 0 true <nil>
a/moved/one 12 false <nil>
walk: <nil>
remove all: <nil>
read what is gone: No such file or directory
temporary: <nil>
in it: <nil>
`, out)
	list, err := os.ReadDir(s.dir)
	require.NoError(t, err)
	require.Len(t, list, 1, "a program writes nothing to the machine")
}

func input(t *testing.T, s *stage) {
	c := s.command("copy")
	for range 2 { // each run reads all of it
		var out, err bytes.Buffer
		o := c.Run(1, &out, &err)
		require.False(t, o.Failed())
		require.Equal(t, "some input", out.String())
		require.Equal(t, "10 <nil>\n", err.String())
	}
}

func ends(t *testing.T, s *stage) {
	o, _ := s.run(1, "exit")
	require.Equal(t, "exit code 7", o.Why())
	o, out := s.run(1, "panic")
	require.Equal(t, "exit code 2", o.Why())
	require.Contains(t, out, "panic: as asked")
	o = s.command("prints").Run(1, io.Discard, io.Discard)
	require.Equal(t, "it wrote more than 256 MiB to standard output and standard error", o.Why())
	o, out = s.run(1, "memory")
	require.True(t, o.Failed())
	require.Contains(t, out, "out of memory")
	o, out = s.run(1, "stuck")
	require.True(t, o.Failed())
	require.Contains(t, o.Why()+out, "deadlock")

	c := s.command("spin")
	c.Patience = 1 << 20
	o = c.Run(1, &bytes.Buffer{}, &bytes.Buffer{})
	require.Contains(t, o.Why(), "it is spinning without waiting")
	require.Contains(t, o.Why(), "main.spin")

	c = s.command("stare")
	c.Patience = 1 << 20
	o = c.Run(1, &bytes.Buffer{}, &bytes.Buffer{})
	require.Contains(t, o.Why(), "it is spinning without waiting")
	require.Contains(t, o.Why(), "main.stare")

	// The go tool strips the names of functions from tests.
	stripped, err := wasi.Open(guest.Build(t, "testdata/guest", "-ldflags=-s"), 64<<20)
	require.NoError(t, err)
	t.Cleanup(func() { _ = stripped.Close() })
	c = s.command("spin")
	c.Program, c.Patience = stripped, 1<<20
	o = c.Run(1, &bytes.Buffer{}, &bytes.Buffer{})
	require.Contains(t, o.Why(), "\n\tmain.spin (")
}

func beyond(t *testing.T, s *stage) {
	o, out := s.run(1, "beyond")
	require.False(t, o.Failed(), o.Why())
	require.Contains(t, out, "fork/exec /bin/ls: Not implemented on wasip1")
	require.Contains(t, out, "connect: Connection refused")
	require.True(t, o.Beyond)
	o, _ = s.run(1, "world")
	require.False(t, o.Beyond)
}

func kept(t *testing.T, s *stage) {
	file, folder := filepath.Join(s.dir, "kept"), filepath.Join(s.dir, "folder")
	c := s.command("keep", exec.GuestPath(file), exec.GuestPath(folder), exec.GuestPath(filepath.Join(s.dir, "other")))
	c.Keep = []string{exec.GuestPath(file), exec.GuestPath(folder), "/nowhere"}
	o := c.Run(1, &bytes.Buffer{}, &bytes.Buffer{})
	require.False(t, o.Failed(), o.Why())
	require.NoFileExists(t, file)
	require.NoError(t, o.Keep())
	for _, name := range []string{file, filepath.Join(folder, "deep", "x")} {
		data, err := os.ReadFile(name)
		require.NoError(t, err)
		require.Equal(t, "kept", string(data))
	}
	require.NoFileExists(t, filepath.Join(s.dir, "other"))
}
