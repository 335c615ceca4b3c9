package framing

import (
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"
)

func TestImportIsFoundWithoutItsDirectory(t *testing.T) {
	var program []byte
	for _, text := range []string{
		`name: "raft.proto" package: "raftpb" syntax: "proto2"
		message_type {name: "Message" field {name: "term" number: 4 type: TYPE_UINT64 label: LABEL_OPTIONAL}}`,
		`name: "app.proto" dependency: "go.etcd.io/raft/v3/raftpb/raft.proto" syntax: "proto3"
		service {name: "Node" method {name: "Send" input_type: ".raftpb.Message" output_type: ".raftpb.Message"}}`,
	} {
		var file descriptorpb.FileDescriptorProto
		require.NoError(t, prototext.Unmarshal([]byte(text), &file))
		data, err := proto.Marshal(&file)
		require.NoError(t, err)
		program = append(program, data...)
	}
	method, err := schemaIn(program).Method("Send")
	require.NoError(t, err)
	require.NotNil(t, method.Input().Fields().ByName("term"))
}
