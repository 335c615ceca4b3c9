package serverclient

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire/framing"
)

func TestMethodThatWrapsRaftsMessageIsNotGuessed(t *testing.T) {
	path := filepath.Join(t.TempDir(), "node.proto")
	require.NoError(t, os.WriteFile(path, []byte(`syntax = "proto3";
package raftpb;
service Node {
  rpc Send(Envelope) returns (Entry);
  rpc SendAll(Batch) returns (Entry);
  rpc Submit(Command) returns (Entry);
}
message Message { uint64 term = 4; }
message Envelope { Message msg = 1; }
message Batch { repeated Envelope all = 1; }
message Entry { uint64 term = 1; string value = 2; }
message Command { Entry entry = 1; }
`), 0o600))
	schema, err := framing.LoadProto(path)
	require.NoError(t, err)
	family := guessGRPC(schema)
	require.Len(t, family, 1)
	require.Equal(t, "/raftpb.Node/Submit", family[0][0].Method())
}
