package server

import (
	"bytes"
	"context"
	"encoding/binary"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
	"raftsim/raft/server/client"
)

// slowLookup is how long a resolver waits for a silent name server before it asks the next.
const slowLookup = 5 * time.Second

func init() {
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		near, far := net.Pipe()
		go answerSlowly(far)
		return lateConn{near}, nil
	}}
}

// lateConn ignores the resolver's own timeout, which depends on this machine's resolv.conf.
type lateConn struct{ net.Conn }

func (lateConn) SetDeadline(time.Time) error { return nil }

// answerSlowly answers one DNS query in the framing of TCP. Only slow.test exists, at 127.0.0.1.
func answerSlowly(conn net.Conn) {
	defer func() { _ = conn.Close() }() // closing a pipe cannot fail
	const flags, answerCount, question = 4, 8, 14
	m := make([]byte, 1024)
	if _, err := conn.Read(m); err != nil {
		return
	}
	name, rest, _ := bytes.Cut(m[question:], []byte{0})
	m = m[:question+len(name)+5]
	clear(m[answerCount:question])
	m[flags], m[flags+1] = 0x81, 0x83 // no such name
	if string(name) == "\x04slow\x04test" {
		time.Sleep(slowLookup)
		m[flags+1] = 0x80
		if binary.BigEndian.Uint16(rest) == 1 { // type A
			m[answerCount+1] = 1
			m = append(m, 0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 60, 0, 4, 127, 0, 0, 1)
		}
	}
	binary.BigEndian.PutUint16(m, uint16(len(m)-2))
	_, _ = conn.Write(m) // the resolver may have given up
}

func TestClusterFormsWithASlowNameServer(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	byName := func(address string) string { return strings.Replace(address, "127.0.0.1", "slow.test.", 1) }
	nodes := runCluster(t, 2, func(c *Config) {
		for id, address := range c.Peers {
			c.Peers[id] = byName(address)
		}
		c.Advertise = byName(c.Listen)
	})
	c, err := client.New(client.Config{Endpoints: []string{byName(nodes[0].Addr())}})
	require.NoError(t, err)
	defer c.Close()
	require.NoError(t, c.Session().Put(within(t), "key", "value"))
}
