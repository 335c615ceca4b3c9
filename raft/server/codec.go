package server

import (
	"unsafe"

	"google.golang.org/grpc/encoding"
	grpcproto "google.golang.org/grpc/encoding/proto"
	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/encoding/protowire"

	"raftsim/raft/raftpb"
)

// maxCopied is how many bytes of values one message to a client may copy. A larger value travels alone.
const maxCopied = 64 << 10

// Field numbers in client.proto.
const (
	responsesField = 1
	valueField     = 4
)

// codec is gRPC's protobuf codec, except that it does not copy a large value into an answer. gRPC keeps a message until
// its client has read it, so every slow reader would hold a copy.
type codec struct{ encoding.CodecV2 }

func newCodec() codec { return codec{encoding.GetCodecV2(grpcproto.Name)} }

// Marshal implements [encoding.CodecV2].
func (c codec) Marshal(message any) (mem.BufferSlice, error) {
	switch m := message.(type) {
	case *raftpb.Response:
		if value := m.Value; len(value) > maxCopied {
			m.Value = nil
			rest, err := c.CodecV2.Marshal(m)
			m.Value = value
			return append(rest, field(valueField, mem.BufferSlice{mem.SliceBuffer(value)})...), err
		}
	case *raftpb.Responses:
		if len(m.Responses) == 1 && len(m.Responses[0].Value) > maxCopied {
			response, err := c.Marshal(m.Responses[0])
			return field(responsesField, response), err
		}
	}
	return c.CodecV2.Marshal(message)
}

// field encodes a length-delimited field, without copying its content.
func field(number protowire.Number, content mem.BufferSlice) mem.BufferSlice {
	head := protowire.AppendVarint(protowire.AppendTag(nil, number, protowire.BytesType), uint64(content.Len()))
	return append(mem.BufferSlice{mem.SliceBuffer(head)}, content...)
}

// readOnlyBytes returns the bytes of a string without a copy. They must not be modified.
func readOnlyBytes(s string) []byte { return unsafe.Slice(unsafe.StringData(s), len(s)) }
