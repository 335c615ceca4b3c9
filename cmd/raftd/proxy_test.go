package main

import (
	"net"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
)

// proxy is what HTTPS_PROXY names. It counts who asks it for anything.
func proxy(t *testing.T) (address string, asked *atomic.Int64) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { l.Close() })
	asked = new(atomic.Int64)
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			asked.Add(1)
			c.Close()
		}
	}()
	return l.Addr().String(), asked
}

// Docker hands a proxy to every container. It is for the world outside: neither nodes nor clients use it, unless a client is told to.
func TestNobodyGoesThroughAProxyUnasked(t *testing.T) {
	address, asked := proxy(t)
	// No proxy is ever used for loopback addresses; this name is one that only this machine can have, if any.
	const other = "n2.localhost:1"
	run := func(args ...string) *node {
		cmd := process(t, args...)
		cmd.Env = append(cmd.Env, "HTTPS_PROXY=http://"+address, "https_proxy=http://"+address, "NO_PROXY=", "no_proxy=")
		return startProcess(t, cmd)
	}
	at := freeAddress(t)
	n := run("serve", "--id", "n1", "--data", t.TempDir(), "--listen", at, "--peers", "n1="+at+",n2="+other)
	n.mentions(t, "has no data and is waiting for n2")
	c := run("status", "--endpoints", other, "--timeout", "2s")
	require.Equal(t, exitFailed, c.exits(t))
	require.Zero(t, asked.Load())

	c = run("status", "--endpoints", other, "--timeout", "2s", "--proxy")
	require.Equal(t, exitFailed, c.exits(t))
	require.Positive(t, asked.Load(), strings.TrimSpace(c.errors.String()))
}
