//go:build linux && (amd64 || arm64)

package kernel_test

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os/exec"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"raftsim/internal/linux/drive"
	"raftsim/internal/linux/kernel"
)

func newNode(t *testing.T) *node { return newWorld(t, 1, kernel.Options{}).add(kernel.Config{}) }

func (n *node) reboot() {
	require.NoError(n.world, n.Close())
	n.boot()
}

func (n *node) losePower() {
	require.NoError(n.world, n.Close())
	n.drive.Crash(drive.Lost)
	n.boot()
}

func TestOnlySyncedChangesSurvivePowerFailure(t *testing.T) {
	for name, c := range map[string]struct {
		fault func(*node)
		want  string
	}{
		"kill":          {(*node).Kill, "new new new new new "},
		"nothing lost":  {(*node).reboot, "new new new new new "},
		"power failure": {(*node).losePower, "old new new old new old "},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNode(t)
			n.start(kernel.Command{Args: guest(t, "store")})
			n.awaitOutput("stored")
			c.fault(n)
			assert.Equal(t, c.want, n.run("/bin/sh", "-c", "cat *"))

			export := exec.Command("/bin/sh", "-c", "cat *")
			export.Dir = t.TempDir()
			require.NoError(t, n.Export(export.Dir))
			saved, err := export.Output()
			require.NoError(t, err)
			assert.Equal(t, c.want, string(saved))
			assert.ErrorIs(t, n.Export(export.Dir), fs.ErrExist)
		})
	}
}

func TestSyncOfNewFileKeepsItsNameUnlessPOSIX(t *testing.T) {
	w := newWorld(t, 1, kernel.Options{})
	for posix, want := range map[bool]string{true: "", false: "file\n"} {
		n := w.add(kernel.Config{})
		n.drive.POSIX = posix
		n.run(guest(t, "save")...)
		n.losePower()
		assert.Equal(t, want, n.run("/bin/ls"))
	}
}

func TestDiskErrorsReachTheGuest(t *testing.T) {
	n := newNode(t)
	n.run("/bin/sh", "-c", ": > file")
	n.drive.Full = true
	assert.Equal(t, "No space left on device\nok\n", n.run(guest(t, "save")...))
	n.syncErr, n.drive.Full = errors.New("bad sector"), false
	assert.Equal(t, "ok\nInput/output error\n", n.run(guest(t, "save")...))
	n.reboot()
	assert.Equal(t, "x", n.run("/bin/cat", "file"))
}

func TestPeersSeeKillButNotPowerFailure(t *testing.T) {
	server := newNode(t)
	w := server.world
	client := w.add(kernel.Config{})
	var conn *kernel.Conn
	var received []byte
	var err error
	dial := func() {
		received, err = nil, nil
		conn = client.Dial(server.port(7000), func() {
			var data []byte
			data, err = conn.Receive()
			received = append(received, data...)
		})
	}
	connect := func() {
		server.start(kernel.Command{Args: guest(t, "echo")})
		w.sleep(time.Second)
		require.Equal(t, []uint16{7000}, server.Listening())
		dial()
		sent := bytes.Repeat([]byte("abcdefg"), 400_000)
		conn.Send(sent)
		w.sleep(time.Second)
		require.True(t, conn.Connected() && bytes.Equal(sent, received))
	}

	dial()
	w.sleep(time.Second)
	assert.ErrorIs(t, err, unix.ECONNREFUSED)
	assert.False(t, conn.Connected())

	connect()
	server.Kill()
	w.sleep(time.Second)
	assert.ErrorIs(t, err, io.EOF)
	conn.Close()
	w.sleep(time.Second)

	connect()
	server.losePower()
	w.sleep(time.Minute)
	assert.NoError(t, err)
	conn.Send([]byte("x"))
	w.sleep(time.Second)
	assert.ErrorIs(t, err, unix.ECONNRESET)
}

func TestMonotonicClockNeverGoesBack(t *testing.T) {
	n := newNode(t)
	var exit kernel.Exit
	p := n.start(kernel.Command{Args: guest(t, "clocks"), Stdin: true, Exited: func(e kernel.Exit) { exit = e }})
	n.awaitOutput("0 0\n")
	n.jump += 10500 * time.Millisecond
	p.WriteStdin([]byte("."))
	n.awaitOutput("10 10\n")
	n.jump -= 7 * time.Second
	n.WallClockStepped(-7 * time.Second)
	p.WriteStdin([]byte("."))
	n.awaitOutput("3 10\n")
	n.stepWallClock(time.Minute)
	p.WriteStdin([]byte("."))
	n.awaitOutput("63 10\n")
	p.Signal(int(unix.SIGTERM))
	n.world.sleep(time.Second)
	assert.Equal(t, kernel.Exit{Code: 143, Signal: 15}, exit)
}

func TestSeedSchedulesAndStallsThreads(t *testing.T) {
	run := func(seed uint64, stalls kernel.Stalls) *node {
		n := newWorld(t, seed, kernel.Options{}).add(kernel.Config{Stalls: stalls})
		n.run(guest(t, "race")...)
		return n
	}
	first, again, other := run(1, kernel.Stalls{}), run(1, kernel.Stalls{}), run(2, kernel.Stalls{})
	assert.Equal(t, first.Digest(), again.Digest())
	assert.NotEqual(t, first.Digest(), other.Digest())
	assert.NotEqual(t, first.output.String(), other.output.String())
	assert.Less(t, first.Now(), 10*time.Millisecond)
	var total time.Duration
	for seed := range uint64(4) {
		total += run(seed, kernel.Stalls{OneIn: 2, Max: time.Minute}).Now()
	}
	assert.Greater(t, total, time.Second)
}
