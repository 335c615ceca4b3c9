package serverclient

import (
	"bytes"
	"encoding/binary"
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"raftsim/internal/hosts/serverfile"
	"raftsim/raft/kv"
	"raftsim/raft/raftpb"
)

const grpcFile = `name: s
command: [s]
client:
  definite: ['"refused":true', 9]
  grpc:
    address: "{ip}:1"
    write: {method: Do, request: {key: "{key|base64}", value: "{value|base64}", seq: "{number}"}}
    read: {method: Do, request: '{"key": "{key|base64}"}', value: value, base64: true, missing: NOT_FOUND}
`

func newGRPC(t *testing.T, h *fakeHost, text string) (*GRPC, error) {
	t.Helper()
	f, err := serverfile.Parse("s.yaml", []byte(text))
	require.NoError(t, err)
	service := (&raftpb.Request{}).ProtoReflect().Descriptor().ParentFile().Services().ByName("KV")
	methods, err := FindMethods(f.Client.GRPC, func(name string) (protoreflect.MethodDescriptor, error) {
		if method := service.Methods().ByName(protoreflect.Name(name)); method != nil {
			return method, nil
		}
		return nil, errors.New("no such method")
	})
	return &GRPC{Interpreter: interpreterOf(f), Host: h, Methods: methods}, err
}

// grpcResponse returns the frames of a response on stream 1. Its trailers span two frames.
func grpcResponse(t *testing.T, message *raftpb.Response, status string) string {
	t.Helper()
	var out, block bytes.Buffer
	framer, encoder := http2.NewFramer(&out, nil), hpack.NewEncoder(&block)
	if message != nil {
		data, err := proto.Marshal(message)
		require.NoError(t, err)
		prefix := binary.BigEndian.AppendUint32([]byte{0}, uint32(len(data)))
		require.NoError(t, framer.WriteData(1, false, append(prefix, data...)))
	}
	require.NoError(t, encoder.WriteField(hpack.HeaderField{Name: "grpc-status", Value: status}))
	require.NoError(t, encoder.WriteField(hpack.HeaderField{Name: "grpc-message", Value: "100%25 busy"}))
	first := http2.HeadersFrameParam{StreamID: 1, BlockFragment: block.Next(3), EndStream: true}
	require.NoError(t, framer.WriteHeaders(first))
	require.NoError(t, framer.WriteContinuation(1, true, block.Bytes()))
	return out.String()
}

func TestGRPCOutcomes(t *testing.T) {
	for _, c := range []struct {
		op         kv.Op
		message    *raftpb.Response
		code       string
		status     kv.Status
		value, err string
	}{
		{kv.Put, &raftpb.Response{}, "0", kv.OK, "", ""},
		{kv.Put, &raftpb.Response{Refused: true}, "0", kv.NotLeader, "", `"refused":true`},
		{kv.Put, &raftpb.Response{Error: "timeout"}, "0", kv.Unknown, "", "timeout"},
		{kv.Put, &raftpb.Response{}, "14", kv.Unknown, "", "UNAVAILABLE: 100% busy"},
		{kv.Put, nil, "9", kv.NotLeader, "", "FAILED_PRECONDITION"},
		{kv.Put, nil, "0", kv.Unknown, "", "without a response"},
		{kv.Get, &raftpb.Response{Value: []byte("v")}, "0", kv.OK, "v", ""},
		{kv.Get, nil, "5", kv.OK, "", ""},
	} {
		h := &fakeHost{}
		client, err := newGRPC(t, h, grpcFile)
		require.NoError(t, err)
		client.Do(kv.Request{Op: c.op, Key: "the key", Value: "v"}, h.done)
		require.Contains(t, h.sent, "the key")
		h.respond(grpcResponse(t, c.message, c.code))
		require.Len(t, h.replies, 1)
		require.Equal(t, c.status, h.replies[0].Status, c)
		require.Equal(t, c.value, h.replies[0].Result.Value)
		if c.err != "" {
			require.ErrorContains(t, h.replies[0].Err, c.err)
		}
	}
}

func TestGRPCCompareAndSwap(t *testing.T) {
	const cas = `    cas:
      method: Do
      request: {op: OP_CAS, key: "{key|base64}", expect: "{expect|base64}", value: "{value|base64}"}
      mismatch: '"swapped":false'
      value: value
      base64: true
`
	for _, swapped := range []bool{true, false} {
		h := &fakeHost{}
		client, err := newGRPC(t, h, grpcFile+cas)
		require.NoError(t, err)
		client.Do(kv.Request{Op: kv.CAS, Key: "k", Expect: "the old value", Value: "the new value"}, h.done)
		require.Contains(t, h.sent, "the old value")
		require.Contains(t, h.sent, "the new value")
		h.respond(grpcResponse(t, &raftpb.Response{Swapped: swapped, Value: []byte("other")}, "0"))
		require.Len(t, h.replies, 1)
		require.Equal(t, kv.OK, h.replies[0].Status)
		require.Equal(t, swapped, h.replies[0].Result.Swapped)
		require.Equal(t, !swapped, h.replies[0].Result.Value == "other")
	}
}

func TestGRPCCallsAreCheckedAgainstTheDescriptors(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{"method: Do", "method: Put", "7: no such method"},
		{"seq:", "sequence:", "is not a valid Request, which has the fields ["},
		{"value: value", "value: result", `8: Response has no field "result"`},
	} {
		_, err := newGRPC(t, &fakeHost{}, strings.Replace(grpcFile, c.old, c.new, 1))
		require.ErrorContains(t, err, c.want)
	}
}
