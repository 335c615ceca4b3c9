package tap_test

import (
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/kernel"
	"raftsim/internal/wire"
	"raftsim/internal/wire/transport"
	"raftsim/raft/raftdef"
)

// pathWatch records the path from n1 to n2, over the connection out.
type pathWatch struct {
	link            *link
	out             kernel.Stream
	now             time.Duration
	state           transport.State
	reads, failures int
}

func (w *pathWatch) Now() time.Duration { return w.now }
func (w *pathWatch) Nodes() int         { return 2 }
func (w *pathWatch) Read(*wire.Message) { w.reads++ }

func (w *pathWatch) PathChanged(from, to raftdef.NodeID, s transport.State, failed bool) {
	if from != 1 || to != 2 {
		return
	}
	w.state = s
	if failed {
		w.failures++
	}
}

func connect(t *testing.T) *pathWatch {
	l := newLink(t, nil)
	w := &pathWatch{link: l, out: kernel.Stream{
		From: netip.AddrPortFrom(l.layout.Main(1).Addr, 40000), To: netip.AddrPortFrom(l.layout.Main(2).Addr, 7000),
		Dialed: true,
	}}
	l.WatchTransport(w, w)
	l.Dialing(w.out)
	require.Equal(t, transport.Waiting, w.state)
	l.Opened(w.out)
	l.Opened(w.out.Reverse())
	require.Equal(t, transport.Clear, w.state)
	return w
}

func (w *pathWatch) transmit(s kernel.Stream, text string) {
	w.link.Wrote(s, []byte(text))
	w.link.Delivered(s, int64(len(text)))
	w.link.Read(s, int64(len(text)))
}

func TestMessageIsHeardWhenItIsRead(t *testing.T) {
	w := connect(t)
	w.link.Wrote(w.out, []byte(voteRequest))
	w.link.Delivered(w.out, int64(len(voteRequest)))
	require.Zero(t, w.reads)
	require.Equal(t, transport.Waiting, w.state)
	w.link.Read(w.out, int64(len(voteRequest)))
	require.Equal(t, 1, w.reads)
	require.Equal(t, transport.Clear, w.state)
}

func TestPathAfterClose(t *testing.T) {
	post := fmt.Sprintf("POST /vote HTTP/1.1\r\nContent-Length: %d\r\n\r\n%s", len(voteRequest), voteRequest)
	for _, c := range []struct {
		name, request, reverse string
		wait                   time.Duration
		state                  transport.State
		failures               int
	}{
		{"one call per connection", voteRequest, "", 0, transport.Clear, 0},
		{"timeout", voteRequest, "", time.Second, transport.Disconnected, 1},
		{"HTTP dials on demand", post, "", time.Second, transport.Clear, 1},
		{"the peer may have to dial", voteRequest, voteRequest, time.Second, transport.Waiting, 1},
	} {
		w := connect(t)
		w.transmit(w.out, c.request)
		w.transmit(w.out.Reverse(), c.reverse)
		w.now += c.wait
		w.link.Closed(w.out)
		w.link.Ended(w.out)
		require.Equal(t, c.state, w.state, c.name)
		require.Equal(t, c.failures, w.failures, c.name)
	}
}
