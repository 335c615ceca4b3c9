package console

import (
	"bytes"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// progressing is what is said of runs that took so long; those of a second fail.
func progressing(t *testing.T, live bool, total uint64, name string, took ...time.Duration) string {
	var err bytes.Buffer
	synctest.Test(t, func(*testing.T) {
		p := NewProgress(Streams{Err: &err, Live: live}, total)
		for _, d := range took {
			time.Sleep(d)
			synctest.Wait()
			p.Step(name, d == time.Second)
		}
		p.Stop()
		err.WriteString(p.Took(false))
	})
	return err.String()
}

// Away from a terminal there is a plain line after two seconds without a word, and then now and then.
func TestProgressPlain(t *testing.T) {
	require.Equal(t, "1 run in 0.1s", progressing(t, false, 1, "calm", 100*time.Millisecond))
	require.Equal(t, "0 of 2 runs\n2 runs in 9.0s", progressing(t, false, 2, "calm", 4*time.Second, 5*time.Second))
	require.Equal(t, "1 of 9 runs, 1 failed, about 16 seconds left: calm\n"+
		"1 of 9 runs, 1 failed, about 80 seconds left: calm\n3 of 9 runs in 14.5s",
		progressing(t, false, 9, "calm", time.Second, 13*time.Second, 500*time.Millisecond))
}

// On a terminal one line rewrites itself, is no wider than a terminal, and is gone in the end.
func TestProgressLive(t *testing.T) {
	got := progressing(t, true, 3, "calm", 200*time.Millisecond, 150*time.Millisecond, 50*time.Millisecond)
	require.Equal(t, "\r\x1b[K1 of 3 runs: calm\r\x1b[K2 of 3 runs: calm\r\x1b[K3 runs in 0.4s", got)

	got = progressing(t, true, 3, strings.Repeat("long", 40), 100*time.Millisecond, time.Second)
	line, _, _ := strings.Cut(strings.TrimPrefix(got, "\r\x1b[K"), "\r")
	require.Len(t, []rune(line), 79)
	require.True(t, strings.HasSuffix(line, "…"))
}

// What takes long says so by itself; what does not says nothing.
func TestBusy(t *testing.T) {
	for _, live := range []bool{false, true} {
		var err bytes.Buffer
		synctest.Test(t, func(*testing.T) {
			done := Streams{Err: &err, Live: live}.Busy("building")
			time.Sleep(50 * time.Millisecond)
			done()
			done()
		})
		require.Empty(t, err.String())
		synctest.Test(t, func(*testing.T) {
			done := Streams{Err: &err, Live: live}.Busy("building")
			time.Sleep(2500 * time.Millisecond)
			done()
		})
		require.Contains(t, err.String(), "building … 2s")
		require.Equal(t, live, strings.HasSuffix(err.String(), "\r\x1b[K"))
	}
}

// Colour and a line that rewrites itself are for terminals, and not for one that cannot or must not.
func TestTerminal(t *testing.T) {
	tty, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	if err != nil {
		t.Skip("no terminal can be had here")
	}
	defer tty.Close()
	file, err := os.Create(t.TempDir() + "/out")
	require.NoError(t, err)
	defer file.Close()
	null, err := os.OpenFile(os.DevNull, os.O_RDWR, 0)
	require.NoError(t, err)
	defer null.Close()

	t.Setenv("TERM", "xterm")
	t.Setenv("NO_COLOR", "")
	s := terminal(file, tty, tty)
	require.True(t, s.color)
	require.True(t, s.Live)
	require.Equal(t, "\x1b[31mx\x1b[0m", shown(s.Paint(Red, "x")))
	for _, f := range []*os.File{file, null} {
		s = terminal(tty, f, tty)
		require.False(t, s.color)
		require.True(t, s.Live)
		require.Equal(t, "x", s.Paint(Red, "x"))
		s = terminal(tty, tty, f)
		require.True(t, s.color)
		require.False(t, s.Live)
	}

	t.Setenv("NO_COLOR", "1")
	s = terminal(file, tty, tty)
	require.False(t, s.color)
	require.True(t, s.Live, "moving is not colour")

	t.Setenv("NO_COLOR", "")
	t.Setenv("TERM", "dumb")
	s = terminal(file, tty, tty)
	require.False(t, s.color)
	require.False(t, s.Live)
}

func TestEstimateCoversAllStages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := NewProgress(Streams{Still: true}, 1)
		defer p.Stop()
		p.SetStage(3, 7, 11)
		time.Sleep(4 * time.Second)
		p.Step("x", false)
		require.Equal(t, "stage 3 of 7, 1 run, about 40 seconds left: x", p.text())
	})
}

func TestInterruptedStageIsNamed(t *testing.T) {
	p := NewProgress(Streams{Err: &bytes.Buffer{}}, 2)
	p.SetStage(4, 8, 311)
	p.Step("calm", false)
	p.Stop()
	require.Regexp(t, `^interrupted after 1 run in \S+, in stage 4 of 8$`, p.Took(true))
}
