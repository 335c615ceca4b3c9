package framing

import (
	"bytes"
	"net/rpc"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

// h2Response writes a response to stream 1 that consists of its headers.
func h2Response(t *testing.T, fields ...string) string {
	var out, block bytes.Buffer
	encoder := hpack.NewEncoder(&block)
	for i := 0; i < len(fields); i += 2 {
		require.NoError(t, encoder.WriteField(hpack.HeaderField{Name: fields[i], Value: fields[i+1]}))
	}
	headers := http2.HeadersFrameParam{StreamID: 1, BlockFragment: block.Bytes(), EndHeaders: true, EndStream: true}
	require.NoError(t, http2.NewFramer(&out, nil).WriteHeaders(headers))
	return out.String()
}

func TestRPCErrorsAreRecorded(t *testing.T) {
	const post = "POST /append HTTP/1.1\r\nContent-Length: 2\r\n\r\n{}"
	const grpc = "application/grpc"
	call := grpcSide(t, "/s/M", "", "\x00"+sized(4, "xx"))
	for _, e := range []exchange{
		{"text", post, "HTTP/1.1 500 Oops\r\nContent-Length: 9\r\n\r\nbad index", []string{"HTTP 500: bad index"}},
		{"JSON", post, "HTTP/1.1 409 No\r\nContent-Length: 7\r\n\r\n{\"a\":1}", []string{`HTTP 409: {"a":1}`}},
		{"long", post, "HTTP/1.0 500 Oops\r\n\r\n" + strings.Repeat("x", 999), []string{
			"HTTP 500: " + strings.Repeat("x", maxErrorText),
		}},
		{"success", post, "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok", nil},
		{"HTTP/2", call, h2Response(t, ":status", "503"), []string{"HTTP 503"}},
		{"gRPC", call, h2Response(t, "content-type", grpc, "grpc-status", "2", "grpc-message", "50%25 lost"), []string{
			"Unknown: 50% lost",
		}},
		{"gRPC success", call, h2Response(t, "content-type", grpc, "grpc-status", "0"), nil},
		{"hashicorp/raft", "\x02\x81\xa4Term\x01", "\xa7no file\x81\xa4Term\x01", []string{"no file"}},
		{"net/rpc", gobs(t, rpc.Request{ServiceMethod: "R.A"}, struct{ Term int }{1}),
			gobs(t, rpc.Response{ServiceMethod: "R.A", Error: "no match"}, struct{ Term int }{1}), []string{"no match"}},
	} {
		for _, size := range []int{1, 1 << 20} {
			records, err := decode(t, testSchema(t), e, size)
			require.NoError(t, err, e.name)
			var got []string
			for _, r := range records {
				if r.Error != "" {
					require.Equal(t, records[0].Call, r.Call, e.name)
					got = append(got, r.Error)
				}
			}
			require.Equal(t, e.want, got, e.name)
		}
	}
}
