package netstack

import (
	"net/netip"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// flight writes a number of bytes, and returns the sizes of the packets that leave at once.
func (n *network) flight(s *Socket, size int) (sizes []int) {
	delays := n.delays
	n.delays = func(p *Packet) []time.Duration {
		sizes = append(sizes, len(p.Data))
		return delays(p)
	}
	n.write(s, string(make([]byte, size)))
	n.delays = delays
	return sizes
}

// widen grows the congestion window beyond a packet of the greatest size.
func (n *network) widen(client, server *Socket) {
	n.flight(client, BufferSize/2)
	n.run(50 * ms)
	data, err := server.Read(BufferSize, false)
	require.NoError(n, err)
	require.Len(n, data, BufferSize/2)
	n.run(5 * ms)
}

const firstFlight = initialCongestionWindow * SegmentSize

func TestHealedStreamWaitsForItsRetransmission(t *testing.T) {
	w := workload{RTT: 2, Size: 100, Period: 100, Count: 150, Cut: 8000}
	delays, _ := w.run(t, 0)
	assert.InEpsilon(t, 13500*ms, delays[0], 0.15, "Linux delivers 5.5 s after the heal")
}

func TestOnlyLossyLinksCarrySingleSegments(t *testing.T) {
	n := newNetwork(t)
	client, server := n.connect()
	assert.Equal(t, []int{firstFlight}, n.flight(client, firstFlight))
	n.run(5 * ms)
	_, err := server.Read(BufferSize, false)
	require.NoError(t, err)
	n.widen(client, server)
	assert.Equal(t, []int{maxSegment, 100}, n.flight(client, maxSegment+100))
	n.run(5 * ms)
	client.stack.Lossy = func(to netip.Addr) bool { return to == serverPort.Addr() }
	assert.Equal(t, []int{SegmentSize, SegmentSize, 100}, n.flight(client, 2*SegmentSize+100))
}

func TestIdleConnectionRestartsWithTheInitialWindow(t *testing.T) {
	n := newNetwork(t)
	client, server := n.connect()
	n.widen(client, server)
	n.run(5 * time.Second)
	assert.Equal(t, []int{firstFlight}, n.flight(client, maxSegment))
}

func TestOnlyALostPacketShrinksTheWindow(t *testing.T) {
	window := func(first []time.Duration) int {
		n := newNetwork(t)
		client, server := n.connect()
		n.delays = func(*Packet) []time.Duration { return first }
		n.write(client, "a")
		n.delays = partitioned
		n.run(time.Second)
		n.delays = healthy
		n.run(time.Second)
		require.Equal(t, 1, server.Available())
		return client.Info().Window
	}
	assert.Equal(t, initialCongestionWindow, window([]time.Duration{1100 * ms}))
	assert.Equal(t, 2, window(nil))
}

func TestTailProbeRepairsTheEndOfABurst(t *testing.T) {
	n := newNetwork(t)
	client, server := n.connect()
	n.delays = partitioned
	n.write(client, "a")
	n.write(client, "b")
	n.delays = healthy
	n.run(minRTO / 10)
	assert.Equal(t, 2, server.Available())
}

func TestLoopbackAndLabsHaveNoCongestionWindow(t *testing.T) {
	for _, to := range []netip.Addr{loopback, serverPort.Addr()} {
		n := newNetwork(t)
		n.listen()
		stack, port := n.stacks[clientAddr], netip.AddrPortFrom(to, serverPort.Port())
		n.stacks[loopback] = stack
		local := stack.TCP()
		require.NoError(t, local.Bind(netip.AddrPortFrom(loopback, port.Port())))
		require.NoError(t, local.Listen(1))
		stack.LossResets = to != loopback
		stack.Lossy = func(netip.Addr) bool { return true }
		client := stack.TCP()
		require.ErrorIs(t, client.Connect(port), syscall.EINPROGRESS)
		n.run(time.Second)
		assert.Equal(t, slices.Repeat([]int{maxSegment}, 4), n.flight(client, 4*maxSegment), to)
	}
}
