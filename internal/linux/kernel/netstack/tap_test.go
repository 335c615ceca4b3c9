package netstack

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// recorder is the tap of both hosts.
type recorder struct {
	open            map[Stream]bool
	written         map[Stream]string
	delivered, read map[Stream]int64
}

func (r *recorder) Opened(out Stream)              { r.open[out] = true }
func (r *recorder) Wrote(out Stream, data []byte)  { r.written[out] += string(data) }
func (r *recorder) Delivered(in Stream, end int64) { r.delivered[in] = end }
func (r *recorder) Read(in Stream, end int64)      { r.read[in] = end }
func (r *recorder) Closed(out Stream)              { r.open[out] = false }

func TestTapFollowsStreamsOverALossyNetwork(t *testing.T) {
	n := newNetwork(t)
	r := &recorder{map[Stream]bool{}, map[Stream]string{}, map[Stream]int64{}, map[Stream]int64{}}
	listener := n.listen()
	n.stacks[clientAddr].SetTap(r)
	n.stacks[serverPort.Addr()].SetTap(r)
	client := n.dial()
	n.run(time.Second)
	server, err := listener.Accept()
	require.NoError(t, err)
	requests, replies := client.outgoing(), server.outgoing()
	require.Equal(t, requests, replies.Reverse())
	require.Equal(t, map[Stream]bool{requests: true, replies: true}, r.open)
	assert.True(t, requests.Dialed)

	random := rand.New(rand.NewPCG(1, 1))
	n.delays = func(p *Packet) []time.Duration {
		if s, start, end, ok := p.Span(); ok {
			require.Equal(t, r.written[s][start:end], string(p.Data))
		}
		return []time.Duration{time.Millisecond, 9 * time.Millisecond}[random.IntN(3):]
	}
	for _, word := range []string{"one", "two", "three", "four"} {
		n.write(client, word)
		n.write(server, "ok")
	}
	assert.Equal(t, map[Stream]string{requests: "onetwothreefour", replies: "okokokok"}, r.written)
	assert.Empty(t, r.delivered)

	n.run(time.Minute)
	assert.Equal(t, map[Stream]int64{requests: 15, replies: 8}, r.delivered)
	for _, peek := range []bool{false, true, false} {
		_, err = server.Read(3, peek)
		require.NoError(t, err)
	}
	assert.Equal(t, map[Stream]int64{requests: 6}, r.read)

	client.Close()
	assert.Equal(t, map[Stream]bool{requests: false, replies: true}, r.open)
}
