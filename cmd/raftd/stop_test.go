package main

import (
	"net"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// A node that is told to stop ends in good order, though it is told twice, as shells and supervisors do, and though somebody is connected
// who says nothing.
func TestANodeThatIsToldToStopTwice(t *testing.T) {
	t.Parallel()
	for range 5 {
		at := freeAddress(t)
		n := startNode(t, "--id", "n1", "--data", t.TempDir(), "--listen", at, "--peers", "n1="+at)
		n.says(t, "serves cluster raftd on "+at)
		c, err := net.Dial("tcp", at)
		require.NoError(t, err)
		for range 3 {
			n.signal(syscall.SIGTERM)
		}
		require.Equal(t, exitDone, n.exits(t))
		c.Close()
	}
}

// A node that is told to stop before it has come to do anything ends in good order, too. It takes signals before its packages are set up,
// as the trace of Go's runtime shows.
func TestANodeThatIsToldToStopAtOnce(t *testing.T) {
	at := freeAddress(t)
	cmd := process(t, "serve", "--id", "n1", "--data", t.TempDir(), "--listen", at, "--peers", "n1="+at)
	cmd.Env = append(cmd.Env, "GODEBUG=inittrace=1")
	n := startProcess(t, cmd)
	said := func() string {
		n.mu.Lock()
		defer n.mu.Unlock()
		return n.errors.String()
	}
	eventually(t, "it takes signals", func() bool { return strings.Contains(said(), "init raftsim/internal/util/stopsignal ") })
	n.signal(syscall.SIGTERM)
	require.Equal(t, exitDone, n.exits(t))
	before, _, _ := strings.Cut(said(), "init raftsim/internal/util/stopsignal ")
	require.NotContains(t, before, "init google.golang.org/grpc ")
}
