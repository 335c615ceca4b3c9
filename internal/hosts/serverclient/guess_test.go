package serverclient

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/types/descriptorpb"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/wire/framing"
	"raftsim/internal/wire/record"
)

func guessSchema(t *testing.T) *framing.Schema {
	t.Helper()
	path := filepath.Join(t.TempDir(), "kv.proto")
	require.NoError(t, os.WriteFile(path, []byte(`syntax = "proto3";
service KV {
  rpc SubmitCommand(Command) returns (Reply);
  rpc PlaceBid(Command) returns (Reply);
  rpc Put(Pair) returns (Reply);
  rpc AppendEntries(Command) returns (Reply);
  rpc AddPeer(Command) returns (Reply);
  rpc Bulk(Pairs) returns (Reply);
  rpc Get(Pair) returns (Reply);
  rpc WriteAll(stream Pair) returns (Reply);
  rpc WriteEach(Pair) returns (stream Reply);
}
message Command { string command = 1; int64 client_id = 2; }
message Pair { string key = 1; bytes value = 2; int32 ttl = 3; Op op = 4; }
message Pairs { repeated Pair all = 1; }
enum Op { OP_GET = 0; OP_PUT = 1; }
enum Status { OK = 0; NOT_LEADER = 1; TIMEOUT = 2; }
message Reply { Status status = 1; }
`), 0o600))
	schema, err := framing.LoadProto(path)
	require.NoError(t, err)
	return schema
}

func TestFieldOfAnUnknownTypeIsLeftOut(t *testing.T) {
	var source descriptorpb.FileDescriptorProto
	require.NoError(t, prototext.Unmarshal([]byte(`name: "kv.proto" message_type {name: "Put"
		field {name: "key" number: 1 type: TYPE_STRING}
		field {name: "header" number: 2 type: TYPE_MESSAGE type_name: ".other.Header"}}`), &source))
	file, err := protodesc.FileOptions{AllowUnresolvable: true}.New(&source, nil)
	require.NoError(t, err)
	require.Equal(t, object{"key": "{key}"}, fill(file.Messages().Get(0), commands()[0], 3))
}

func TestGuessGRPC(t *testing.T) {
	family := GuessWrites(guessSchema(t), nil, record.GRPC, true)[0]
	require.Len(t, family, 5, "only Put, SubmitCommand, Bulk, PlaceBid and WriteAll")
	require.Contains(t, family[4][0].JSON(), "KV/WriteAll", "a unary method comes first")
	require.Contains(t, family[2][0].JSON(), `"request":{"all":[{"key":"{key}",`)
	require.Contains(t, family[3][0].JSON(), "KV/PlaceBid")
	require.Contains(t, family[1][0].JSON(), `"request":{"client_id":"{number}","command":"SET {key} {value}"}`)
	put := family[0][0]
	put.ExcludeOtherOutcomes(&Response{Body: []byte(`{"status":"OK"}`)})
	require.JSONEq(t, `{"unknown": ["\"status\":\"(NOT_LEADER|TIMEOUT)\""], "grpc": {"address": "{ip}:{port}", "write": {
		"method": "KV/Put", "request": {"key": "{key}", "value": "{value|base64}", "op": "OP_PUT"}}}}`, put.JSON())
}

func TestEveryGuessIsAValidClient(t *testing.T) {
	schema := guessSchema(t)
	for _, protocol := range []record.Protocol{record.JSON, record.Etcd, record.Raftd} {
		for _, family := range GuessWrites(schema, sampleRoutes(), protocol, false) {
			require.NotEmpty(t, family)
			for _, route := range family {
				for _, guess := range route {
					text := "{name: g, size: 1, command: [g], port: 1, client: " + guess.JSON() + "}"
					f, err := serverfile.Parse("guess", []byte(text))
					require.NoError(t, err)
					if f.Client.GRPC != nil {
						_, err = FindMethods(f.Client.GRPC, schema.Method)
						require.NoError(t, err)
					}
				}
			}
		}
	}
	require.Nil(t, GuessWrites(schema, sampleRoutes(), record.JSON, true), "an unknown protocol's port is left alone")
}

func TestApplicationOnEtcdsTransportGetsTheUsualGuesses(t *testing.T) {
	own := Family{{BuiltinClient("etcd")}}
	require.Equal(t, []Family{own}, GuessWrites(guessSchema(t), sampleRoutes(), record.Etcd, true))
	usual := GuessWrites(nil, &Routes{}, record.JSON, false)
	require.Equal(t, append([]Family{own}, usual...), GuessWrites(nil, &Routes{}, record.Etcd, false))
}
