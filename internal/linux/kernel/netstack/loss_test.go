package netstack

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestFinalLossFailsTheCall(t *testing.T) {
	// call reports which of a request and its reply have arrived, if the first packet that matches is lost.
	call := func(final bool, delay time.Duration, lost func(*Packet) bool) (arrived string) {
		n := newNetwork(t)
		n.delays = func(p *Packet) []time.Duration {
			if lost != nil && lost(p) {
				lost = nil
				return nil
			}
			if p.resent {
				return healthy(p)
			}
			return []time.Duration{delay}
		}
		listener := n.listen()
		n.stacks[clientAddr].LossResets, n.stacks[serverPort.Addr()].LossResets = final, final
		client, wait := n.dial(), 100*time.Millisecond+4*delay
		if !final {
			wait = time.Minute
		}
		n.run(wait)
		server, err := listener.Accept()
		for i, ends := range [][2]*Socket{{client, server}, {server, client}} {
			if err == nil {
				n.write(ends[0], []string{"request", ", reply"}[i])
				n.run(wait)
				var data []byte
				data, err = ends[1].Read(100, false)
				arrived += string(data)
			}
		}
		require.Equal(t, err == nil, client.Connected(), "the caller learns of the loss")
		return arrived
	}
	const both = "request, reply"
	for name, c := range map[string]struct {
		lost func(*Packet) bool
		want string
	}{
		"SYN":     {func(p *Packet) bool { return p.flags == flagSYN }, ""},
		"SYN-ACK": {func(p *Packet) bool { return p.flags == flagSYN|flagACK }, ""},
		"request": {func(p *Packet) bool { return p.HasData() }, ""},
		"reply":   {func(p *Packet) bool { return p.HasData() && !p.dialed }, "request"},
		"ACK":     {func(p *Packet) bool { return !p.HasData() && p.ack > 0 }, both},
	} {
		require.Equal(t, c.want, call(true, time.Millisecond, c.lost), name)
		require.Equal(t, both, call(false, time.Millisecond, c.lost), name)
	}
	require.Equal(t, both, call(true, 3*time.Second, nil), "a late packet is not lost")
}
