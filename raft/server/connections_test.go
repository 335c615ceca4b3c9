package server

import (
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/health/grpc_health_v1"
)

// silent opens so many connections to a node on which nobody says anything.
func silent(t *testing.T, n *running, many int) []net.Conn {
	t.Helper()
	var all []net.Conn
	for range many {
		c, err := net.Dial("tcp", n.Addr())
		require.NoError(t, err)
		t.Cleanup(func() { c.Close() })
		all = append(all, c)
	}
	return all
}

// Clients that do nothing but keep their connections do not keep other nodes out, nor whoever asks how the node is.
func TestIdleClientsLeaveRoomForNodes(t *testing.T) {
	t.Parallel()
	nodes := runCluster(t, 3, func(c *Config) { c.MaxConnections = 8 })
	agree(t, nodes...)
	back := followerOf(t, nodes...)
	for _, n := range nodes {
		silent(t, n, 8+maxSurplus+8)
	}
	back.end()
	again := run(t, back.cfg)
	eventually(t, "it follows again", func() bool { v := again.view.get(); return v.Leader != 0 && v.member(back.cfg.ID) })
	for _, n := range nodes {
		if n == back { // it has lost its idle connections, and may lead by now
			continue
		}
		eventually(t, "it rejects the surplus", func() bool {
			return n.hasSaid("rejects an idle connection from 127.0.0.1: it has 8 client connections")
		})
		_, err := grpc_health_v1.NewHealthClient(conn(t, n)).Check(within(t), &grpc_health_v1.HealthCheckRequest{})
		require.NoError(t, err)
	}
}

// A connection on which nobody has spoken holds up no node that is to stop. gRPC alone would wait for two minutes.
func TestASilentConnectionHoldsUpNobody(t *testing.T) {
	t.Parallel()
	nodes := runCluster(t, 1, nil)
	leaderOf(t, nodes...)
	c := silent(t, nodes[0], 1)[0]
	eventually(t, "it is taken", func() bool {
		nodes[0].listener.mu.Lock()
		defer nodes[0].listener.mu.Unlock()
		return nodes[0].listener.clients == 1
	})
	nodes[0].cancel()
	select {
	case <-nodes[0].ended:
	case <-time.After(patience):
		t.Fatal("it waits for the connection")
	}
	_, err := c.Read(make([]byte, 100))
	for err == nil {
		_, err = c.Read(make([]byte, 100))
	}
}
