package serverclient

import (
	"bytes"
	"io"
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/net/http2"
)

func TestGRPCStream(t *testing.T) {
	h := &fakeHost{}
	conn, err := DialGRPC(h, netip.AddrPort{})
	require.NoError(t, err)
	var messages []string
	var ended []error
	open := func() *GRPCStream {
		return conn.Stream("/Watch", func(m []byte) { messages = append(messages, string(m)) },
			func(err error) { ended = append(ended, err) })
	}
	data := func(stream uint32, payloads ...string) string {
		var out bytes.Buffer
		for _, p := range payloads {
			require.NoError(t, http2.NewFramer(&out, nil).WriteData(stream, false, []byte(p)))
		}
		return out.String()
	}
	first, second := open(), open()
	first.Send([]byte("a"))
	second.Send([]byte("b"))
	require.Contains(t, h.sent, data(1, "\x00\x00\x00\x00\x01a"), "the stream stays open")

	// Messages and frames have different boundaries.
	h.respond(data(1, "\x00\x00\x00\x00\x03one\x00\x00\x00\x00\x00\x00\x00", "\x00\x00\x03two"))
	require.Equal(t, []string{"one", "", "two"}, messages)

	first.Close()
	h.respond(data(1, "\x00\x00\x00\x00\x04late"))
	require.Len(t, messages, 3)

	conn.Throttle(true)
	require.True(t, strings.HasSuffix(h.sent, "\x00\x04\x00\x00\x00\x00"), "the initial window is 0")

	h.closed(io.EOF)
	require.Equal(t, []error{io.EOF}, ended, "a closed stream gets no callback")
	require.True(t, conn.Dead())
}
