package tap_test

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/server/tap"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/kernel"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

const voteRequest = `{"type": "RequestVote", "term": 3, "candidate_id": "n1"}` + "\n"

// events records the calls of a [wire.Observer].
type events []string

func (e *events) Sent(m *wire.Message)      { *e = append(*e, "sent "+m.Kind.String()) }
func (e *events) Delivered(m *wire.Message) { *e = append(*e, "delivered "+m.Kind.String()) }
func (e *events) Restarted(raftdef.NodeID)  {}
func (e *events) Off(string)                { *e = append(*e, "off") }

// link is a decoder of two nodes.
type link struct {
	*tap.Decoder
	layout *serverfile.Layout
	events events
}

func newLink(t *testing.T, p *tap.Protocol) *link {
	t.Helper()
	f, err := serverfile.Parse("s.yaml", []byte("name: s\ncommand: [s]"))
	require.NoError(t, err)
	l, ignore := &link{layout: f.Layout}, func(*wire.Message) {}
	config := tap.Config{Layout: f.Layout, Protocol: p, OnSent: ignore, OnDelivered: ignore}
	config.Mapping.Node = func(string) raftdef.NodeID { return raftdef.None }
	l.Decoder = tap.New(config, tap.Hooks{Observer: &l.events})
	return l
}

// send writes a text on a new connection from n1 to a port of n2.
func (l *link) send(port uint16, text string) kernel.Stream {
	out := kernel.Stream{
		From: netip.AddrPortFrom(l.layout.Main(1).Addr, 40000), To: netip.AddrPortFrom(l.layout.Main(2).Addr, port),
		Dialed: true,
	}
	l.Opened(out)
	l.Wrote(out, []byte(text))
	return out
}

func TestMessageIsDeliveredWithItsLastByte(t *testing.T) {
	l := newLink(t, nil)
	require.ErrorContains(t, l.Undecoded(), "no TCP connection")
	out := l.send(7000, voteRequest)
	require.NoError(t, l.Undecoded())
	l.Delivered(out, 10)
	require.Equal(t, events{"sent RequestVote"}, l.events)
	l.Delivered(out, int64(len(voteRequest)))
	require.Equal(t, events{"sent RequestVote", "delivered RequestVote"}, l.events)
}

func TestStateEndsWithTheProgram(t *testing.T) {
	l := newLink(t, nil)
	l.send(7000, voteRequest)
	role, term := l.State(1)
	require.Equal(t, raftdef.Candidate, role)
	require.Equal(t, raftdef.Term(3), term)
	l.Exited(1)
	_, term = l.State(1)
	require.Zero(t, term)
}

func TestOnlyLearnedPortsMayHaveAnotherProtocol(t *testing.T) {
	gossip := strings.Repeat("\xc1\xff gossip", 100)
	learning := newLink(t, nil)
	learning.send(7000, voteRequest)
	learning.send(7946, gossip)
	vocabulary, err := learning.Mapper().Vocabulary()
	require.NoError(t, err)
	protocol := learning.Learned(vocabulary)
	require.Equal(t, []uint16{7946}, protocol.Foreign)

	l := newLink(t, protocol)
	l.send(7946, gossip)
	require.Empty(t, l.Trouble())
	l.send(7000, gossip)
	require.Contains(t, l.Trouble(), "the bytes from n1 to n2 do not decode")
	l.send(7001, voteRequest)
	require.Equal(t, events{"off"}, l.events)
}
