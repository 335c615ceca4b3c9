package netstack

import (
	"bytes"
	"cmp"
	"errors"
	"math/rand/v2"
	"net/netip"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// network connects a client stack and a server stack.
type network struct {
	*testing.T
	now    time.Duration
	events []*event
	stacks map[netip.Addr]*Stack
	draws  map[string]uint64
	// delays returns one delay for each copy of a packet that arrives.
	delays func(*Packet) []time.Duration
}

type event struct {
	at time.Duration
	do func()
}

var (
	clientAddr = netip.MustParseAddr("127.0.1.1")
	serverPort = netip.MustParseAddrPort("127.0.1.2:80")
)

func healthy(*Packet) []time.Duration     { return []time.Duration{time.Millisecond} }
func partitioned(*Packet) []time.Duration { return nil }

// newNetwork returns a network in which the named draws give 1, and all others 0.
func newNetwork(t *testing.T, draws ...string) *network {
	n := &network{T: t, delays: healthy, draws: map[string]uint64{}}
	for _, purpose := range draws {
		n.draws[purpose] = 1
	}
	n.stacks = map[netip.Addr]*Stack{clientAddr: New(n, clientAddr, 1)}
	return n
}

func (n *network) Draw(purpose string, bound uint64) uint64 { return min(n.draws[purpose], bound-1) }
func (*network) Resolve([]byte) []byte                      { return nil }
func (*network) Refused(netip.AddrPort)                     {}

func (n *network) Now() time.Duration { return n.now }

func (n *network) After(d time.Duration, f func()) func() {
	e := &event{n.now + d, f}
	n.events = append(n.events, e)
	return func() { n.remove(e) }
}

func (n *network) remove(e *event) {
	n.events = slices.DeleteFunc(n.events, func(o *event) bool { return o == e })
}

func (n *network) Send(p *Packet) {
	last := time.Duration(0)
	for _, d := range n.delays(p) {
		n.After(d, func() { n.stacks[p.To.Addr()].Deliver(p) })
		last = max(last, d)
	}
	n.After(last, p.Release)
}

func (n *network) run(d time.Duration) {
	end := n.now + d
	for len(n.events) > 0 {
		e := slices.MinFunc(n.events, func(a, b *event) int { return cmp.Compare(a.at, b.at) })
		if e.at > end {
			break
		}
		n.remove(e)
		n.now = e.at
		e.do()
	}
	n.now = end
}

// listen boots the server.
func (n *network) listen() *Socket {
	n.stacks[serverPort.Addr()] = New(n, serverPort.Addr(), uint64(n.now))
	l := n.stacks[serverPort.Addr()].TCP()
	require.NoError(n, errors.Join(l.Bind(serverPort), l.Listen(8)))
	return l
}

func (n *network) dial() *Socket {
	c := n.stacks[clientAddr].TCP()
	require.ErrorIs(n, c.Connect(serverPort), syscall.EINPROGRESS)
	return c
}

func (n *network) connect() (client, server *Socket) {
	l, client := n.listen(), n.dial()
	n.run(connectTimeout)
	server, err := l.Accept()
	require.NoError(n, err)
	l.Close()
	return client, server
}

func (n *network) write(s *Socket, text string) {
	_, err := s.Write([]byte(text))
	require.NoError(n, err)
}

func TestStreamSurvivesLossDuplicationAndReordering(t *testing.T) {
	data := make([]byte, 3*BufferSize)
	for i := range data {
		data[i] = byte(i % 251)
	}
	for seed := range uint64(30) {
		r, n := rand.New(rand.NewPCG(seed, 0)), newNetwork(t)
		n.delays = func(*Packet) []time.Duration {
			copies := []int{0, 1, 1, 1, 1, 2}[r.IntN(6)]
			return []time.Duration{time.Duration(r.IntN(20e6)), time.Duration(r.IntN(2e9))}[:copies]
		}
		client, server := n.connect()
		client.stack.Lossy = func(netip.Addr) bool { return seed%10 == 0 }
		var sent, received [2]int
		var ended [2]bool
		for !ended[0] || !ended[1] {
			require.Less(t, n.now, time.Hour, "seed %d is stuck", seed)
			n.run(time.Duration(r.IntN(50e6)))
			i := r.IntN(2)
			s := []*Socket{client, server}[i]
			count, err := s.Write(data[sent[i]:min(len(data), sent[i]+1<<r.IntN(21))])
			if sent[i] += count; err == nil && sent[i] == len(data) {
				require.NoError(t, s.Shutdown(false, true))
			}
			if got, err := s.Read(1<<r.IntN(19), false); !errors.Is(err, syscall.EAGAIN) {
				require.NoError(t, err, "seed %d", seed)
				require.True(t, bytes.HasPrefix(data[received[i]:], got), "seed %d", seed)
				received[i], ended[i] = received[i]+len(got), len(got) == 0
			}
			require.LessOrEqual(t, s.Available(), BufferSize)
		}
		require.Equal(t, [2]int{len(data), len(data)}, received)
		client.Close()
		server.Close()
		n.run(time.Hour)
		for _, stack := range n.stacks {
			require.Zero(t, len(stack.flows)+len(stack.bound)+len(n.events), "seed %d leaks", seed)
		}
	}
}

func TestPartitionStallsTheStream(t *testing.T) {
	n := newNetwork(t)
	client, server := n.connect()
	n.delays = partitioned
	n.write(client, "one")
	n.write(client, "two")
	client.Close()
	n.run(2 * time.Second)
	n.delays = healthy
	n.run(time.Second) // retransmissions happen after about 0.2, 0.6, 1.5 and 3.1 seconds
	assert.Zero(t, server.Available())
	n.run(200 * time.Millisecond)
	assert.Equal(t, 6, server.Available())
	assert.True(t, server.Ready().ReadClosed)
}

func TestTimeouts(t *testing.T) {
	keepalive := Options{KeepAlive: true, KeepIdle: 10 * time.Second, KeepInterval: 5 * time.Second, KeepCount: 3}
	for name, c := range map[string]struct {
		options Options
		text    string
		after   time.Duration
	}{
		"retransmission": {Options{}, "x", 925 * time.Second},
		"user timeout":   {Options{UserTimeout: 20 * time.Second}, "x", 20 * time.Second},
		"keepalive":      {keepalive, "", 25 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			client, _ := n.connect()
			client.SetOptions(c.options)
			n.run(100*time.Second + 100*time.Millisecond)
			n.delays = partitioned
			n.write(client, c.text)
			n.run(c.after - time.Second)
			assert.NoError(t, client.TakeError())
			n.run(time.Second)
			assert.ErrorIs(t, client.TakeError(), syscall.ETIMEDOUT)
		})
	}
	n := newNetwork(t)
	n.delays = partitioned
	client := n.dial()
	n.run(126 * time.Second)
	assert.ErrorIs(t, client.Connect(serverPort), syscall.EALREADY)
	n.run(time.Second)
	assert.ErrorIs(t, client.Connect(serverPort), syscall.ETIMEDOUT)
}

func TestOldPacketsDoNotRepeatARequestAfterRestart(t *testing.T) {
	n := newNetwork(t)
	var old []*Packet
	n.delays = func(p *Packet) []time.Duration {
		old = append(old, p)
		return healthy(p)
	}
	client, _ := n.connect()
	n.write(client, "request")
	n.run(time.Second)
	l := n.listen()
	for _, p := range old {
		n.Send(p)
	}
	n.run(time.Minute)
	assert.False(t, l.Ready().Read)
	assert.ErrorIs(t, client.TakeError(), syscall.ECONNRESET)
}

func TestDualStackListener(t *testing.T) {
	for _, v6Only := range []bool{false, true} {
		n := newNetwork(t)
		stack := n.stacks[clientAddr]
		l := stack.TCP()
		l.SetOptions(Options{V6Only: v6Only})
		require.NoError(t, errors.Join(l.Bind(netip.MustParseAddrPort("[::]:80")), l.Listen(8)))
		for _, addr := range []netip.Addr{netip.IPv6Loopback(), loopback, clientAddr} {
			n.stacks[addr] = stack
			c := stack.TCP()
			require.ErrorIs(t, c.Connect(netip.AddrPortFrom(addr, 80)), syscall.EINPROGRESS)
			n.run(time.Second)
			assert.Equal(t, addr.Is6() || !v6Only, c.Connected(), addr)
		}
	}
}
