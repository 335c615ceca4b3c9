package main

import (
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
)

// distant returns the address of a proxy that adds a round trip time to the connections to target.
func distant(t *testing.T, target string, roundTrip time.Duration) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, l.Close()) })
	go func() {
		for {
			in, err := l.Accept()
			if err != nil {
				return
			}
			time.AfterFunc(roundTrip, func() { // TCP's handshake
				out, err := net.Dial("tcp", target)
				if err != nil {
					_ = in.Close() // the node has not started yet
					return
				}
				go copyDelayed(out, in, roundTrip/2)
				copyDelayed(in, out, roundTrip/2)
			})
		}
	}()
	return l.Addr().String()
}

// copyDelayed copies src to dst with a delay, and then closes dst.
func copyDelayed(dst io.WriteCloser, src io.Reader, delay time.Duration) {
	type packet struct {
		data []byte
		due  time.Time
	}
	packets := make(chan packet, 1024)
	go func() {
		defer close(packets)
		for {
			buf := make([]byte, 4096)
			n, err := src.Read(buf)
			if err != nil {
				return
			}
			packets <- packet{buf[:n], time.Now().Add(delay)}
		}
	}()
	for p := range packets {
		time.Sleep(time.Until(p.due))
		_, _ = dst.Write(p.data) // the opposite direction notices a broken connection, and closes src
	}
	_ = dst.Close()
}

// With a round trip of one second, a status call takes more than one second, a write two, and a handshake three.
func TestDistantClusterWithTLS(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	certs, c := certificates(t), newCluster(t, 3)
	defer c.keepLogs(t)
	for _, address := range c.addresses {
		c.doors = append(c.doors, distant(t, address, time.Second))
	}
	for k, name := range []string{"n1", "n2", "n3"} {
		c.flags = append(tlsOf(certs, name), "--election-timeout", "5s..10s", "--heartbeat", "500ms")
		c.start(t, k)
	}
	flags := append(tlsOf(certs, "me"), "--endpoints", strings.Join(c.doors, ","), "--timeout", "1m")
	for _, line := range []string{"put color blue", "health --ready --cluster raftd", "transfer", "member promote n3"} {
		eventually(t, line, func() bool {
			got := raftd(t, append(strings.Fields(line), flags...)...)
			t.Log(line, got)
			return got.code == exitDone
		})
	}
	eventually(t, "status reaches every node", func() bool {
		got := raftd(t, append([]string{"status", "--json"}, flags...)...)
		return strings.Count(got.out, `"reachable":true`) == len(c.nodes)
	})
}
