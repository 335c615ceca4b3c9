package scripted

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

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
	} {
		run, conn, reported := NewRun([]*Decoder{d}, nil), framing.NewConn(nil), false
		run.OnSkip(func(string) { reported = true })
		conn.Offer(run.Protocols(1, 2, 7000))
		_, err := conn.Feed(framing.FromClient, []byte(data))
		require.NoError(t, err)
		require.Equal(t, want, reported, data)
	}
}
