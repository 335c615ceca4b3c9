package scripted

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
	"raftsim/internal/wire/framing"
)

func TestNoneIsReportedOnlyIfItIsNew(t *testing.T) {
	d, err := Load("d.star", []byte(`
def decode(s):
    return {109: {"term": 1}, 101: []}.get(s.u8())
`))
	require.NoError(t, err)
	start := strings.Repeat("m", usualMessages)
	for data, want := range map[string]bool{
		start + "?": true, "?" + start + "?": true, "m?" + start + "?": false, start + "e": false,
		"m?" + start + "!": true,
	} {
		run, conn, reported := NewRun([]*Decoder{d}, nil), framing.NewConn(nil), false
		run.OnSkip(func(wire.Skip) { reported = true })
		conn.Offer(run.Protocols(1, 2, 7000))
		_, err := conn.Feed(framing.FromClient, []byte(data))
		require.NoError(t, err)
		require.Equal(t, want, reported, data)
	}
}

func TestShapeIgnoresCountersButNotTypes(t *testing.T) {
	for units, same := range map[[2]string]bool{
		{"PING 9 a3f\n", "PING 10 7be\n"}:    true,
		{"PING 9\n", "VOTE 9\n"}:             false,
		{"\x01\x00\x09", "\x01\x00\x0a"}:     true,
		{"\x01\x00\x09", "\x02\x00\x09"}:     false,
		{"\x00\x01\x09", "\x00\x02\x09\x09"}: false,
	} {
		require.Equal(t, same, shapeOf([]byte(units[0]), true) == shapeOf([]byte(units[1]), true), "%q", units)
	}
	require.Equal(t, shapeOf([]byte{1}, false), shapeOf([]byte{2}, false), "the handshakes of two nodes")
}
