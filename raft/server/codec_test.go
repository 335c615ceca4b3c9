package server

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"

	"raftsim/raft/raftpb"
)

func TestCodecSharesLargeValues(t *testing.T) {
	for _, size := range []int{0, 1, maxCopied, maxCopied + 1, maxAnswer} {
		value := readOnlyBytes(strings.Repeat("x", size))
		response := &raftpb.Response{Session: 1, Seq: 2, Value: value, Swapped: true, Node: 3}
		for _, message := range []proto.Message{response, &raftpb.Responses{Responses: []*raftpb.Response{response}}} {
			want := proto.Clone(message)
			encoded, err := newCodec().Marshal(message)
			require.NoError(t, err)
			got := message.ProtoReflect().New().Interface()
			require.NoError(t, proto.Unmarshal(encoded.Materialize(), got))
			require.True(t, proto.Equal(want, got), "%T with %d bytes", message, size)
			require.True(t, proto.Equal(want, message), "the message is unchanged")
			if size > maxCopied {
				require.Same(t, &value[0], &encoded[len(encoded)-1].ReadOnlyData()[0])
			}
		}
	}
}
