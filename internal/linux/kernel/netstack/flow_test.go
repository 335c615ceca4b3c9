package netstack

import (
	"net/netip"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func (n *network) configure(s *Socket, change func(*Options)) {
	options := s.Options()
	change(&options)
	s.SetOptions(options)
}

func TestNagleDelaysTheSecondWriteOfARequest(t *testing.T) {
	for noDelay, want := range map[bool]int{false: 1, true: 2} {
		n := newNetwork(t, "nagle")
		client, server := n.connect()
		n.configure(client, func(o *Options) { o.NoDelay = noDelay })
		for round := range 2 {
			n.write(client, "a")
			n.write(client, "b")
			n.run(10 * time.Millisecond)
			// Acknowledgements are delayed only once the server has answered.
			assert.Equal(t, []int{2, 2 + want}[round], server.Available())
			n.write(server, "c")
		}
		n.run(time.Second)
		assert.Equal(t, 4, server.Available())
	}
}

func TestSmallBuffersGrowWithUse(t *testing.T) {
	n := newNetwork(t, "small socket buffers")
	client, server := n.connect()
	var sizes []int
	for range 2 {
		size, err := client.Write(make([]byte, BufferSize))
		require.NoError(t, err)
		sizes = append(sizes, size)
		for left := size; left > 0; {
			n.run(5 * time.Millisecond)
			data, err := server.Read(BufferSize, false)
			require.NoError(t, err)
			left -= len(data)
		}
		n.run(time.Second)
	}
	// The buffer is full only until the first flight is acknowledged.
	assert.Equal(t, []int{initialSendBuffer, initialSendBuffer + initialCongestionWindow*SegmentSize}, sizes)
}

func TestWritesAreCutOnlyAtSegmentBoundaries(t *testing.T) {
	n := newNetwork(t, "short segments", "segment cut")
	client, server := n.connect()
	var sizes []int
	server.Notify = func(Change) { sizes = append(sizes, server.Available()) }
	n.write(client, string(make([]byte, 100)))
	n.write(client, string(make([]byte, 5000)))
	n.run(time.Second)
	assert.Equal(t, []int{100, 100 + SegmentSize, 5100}, sizes)
}

func TestOnlyTheEndThatClosedFirstHoldsItsPort(t *testing.T) {
	n := newNetwork(t)
	client, server := n.connect()
	server.Close()
	n.run(time.Second)
	client.Close()
	n.run(time.Second)
	assert.NoError(t, client.stack.TCP().Bind(client.Local()))
	assert.ErrorIs(t, server.stack.TCP().Bind(serverPort), syscall.EADDRINUSE)
	n.run(finTimeout)
	assert.NoError(t, server.stack.TCP().Bind(serverPort))
}

func TestUserTimeoutEndsAClosedWindow(t *testing.T) {
	n := newNetwork(t, "small socket buffers")
	client, _ := n.connect()
	n.configure(client, func(o *Options) { o.UserTimeout, o.SendBuffer = time.Second, BufferSize })
	n.write(client, string(make([]byte, BufferSize)))
	n.run(3 * time.Second)
	assert.ErrorIs(t, client.TakeError(), syscall.ETIMEDOUT)
}

func TestLoopbackPortIsForwardedUnlessASocketListens(t *testing.T) {
	n := newNetwork(t)
	n.stacks[serverPort.Addr()] = New(n, serverPort.Addr(), 2)
	local, remote := n.stacks[clientAddr], n.stacks[serverPort.Addr()]
	local.Forward = func(uint16) (netip.Addr, bool) { return serverPort.Addr(), true }
	remote.Forward = local.Forward
	port := netip.AddrPortFrom(loopback, serverPort.Port())
	listen := func(stack *Stack) {
		l := stack.TCP()
		require.NoError(t, l.Bind(port))
		require.NoError(t, l.Listen(1))
	}
	listen(remote)
	client := local.TCP()
	require.ErrorIs(t, client.Connect(port), syscall.EINPROGRESS)
	n.run(time.Second)
	assert.True(t, client.Connected())
	assert.Equal(t, serverPort, client.Remote())
	listen(local)
	assert.Equal(t, port, local.forward(port, false))
}
