package framing

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire/record"
)

// protoProject writes .proto files below the working directory, and returns a function that lists them.
func protoProject(t *testing.T, files map[string]string) func() []string {
	t.Helper()
	t.Chdir(t.TempDir())
	for name, text := range files {
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o755))
		require.NoError(t, os.WriteFile(name, []byte(`syntax = "proto3"; `+text), 0o644))
	}
	return func() []string { return slices.Sorted(maps.Keys(files)) }
}

func TestImportsComeFromAnyDirectory(t *testing.T) {
	project := protoProject(t, map[string]string{
		"go/api/raft.proto": `import "types/entry.proto"; import "copied/reply.proto";
			import "google/protobuf/empty.proto"; service R { rpc Append(Entry) returns (Reply); }`,
		"a/lib/types/entry.proto":  "message Entry { int32 far = 1; }",
		"go/lib/types/entry.proto": "message Entry { int32 near = 1; }",
		"go/api/other/entry.proto": "message Entry { int32 other = 1; }",
		"shared/reply.proto":       "message Reply {}",
		"shared/empty.proto":       "not the well-known file",
		"go/bad.proto":             `import "empty.proto";`,
		"go/lost.proto":            `import "nowhere.proto";`,
	})
	schema, text, err := CompileProto("go/api/raft.proto", project)
	require.NoError(t, err)
	method, err := schema.Method("Append")
	require.NoError(t, err)
	require.EqualValues(t, "near", method.Input().Fields().Get(0).Name())
	require.Contains(t, string(text), "message Reply")

	_, _, err = CompileProto("go/bad.proto", project)
	require.ErrorContains(t, err, "cannot compile go/bad.proto: shared/empty.proto:1:20: syntax error")
	_, _, err = CompileProto("go/lost.proto", project)
	require.ErrorContains(t, err, "go/lost.proto:1:27: ")
	require.ErrorContains(t, err, "nowhere.proto")
}

func TestTrafficDisprovesAnOutdatedCopy(t *testing.T) {
	const service = "service R { rpc Ask(A) returns (A); } "
	project := protoProject(t, map[string]string{
		"a/r.proto": service + "message A { int32 term = 1; }",
		"b/r.proto": service + "message A { int32 term = 1; int32 index = 2; }",
	})
	schema, err := LoadProto(project()...)
	require.NoError(t, err)
	decode := func(schema *Schema, payload string) record.Record {
		c := NewConn(schema)
		_, err := newGRPCBody(c, record.Record{Method: "/R/Ask"}, "").step([]byte("\x00"+sized(4, payload)), 0)
		require.NoError(t, err)
		return c.records[0]
	}
	r := decode(schema, "\x08\x01\x10\x05")
	require.Equal(t, "a/r.proto", r.Outdated)
	require.Contains(t, r.Problem, "does not match A in a/r.proto")
	require.Equal(t, record.Integer(5), decode(schema.Without(r.Outdated), "\x08\x01\x10\x05").Body.Get("index"))
	require.Empty(t, decode(schema, "\x08\x01").Outdated, "both copies fit")
	require.Empty(t, decode(schema, "\x18\x01").Outdated, "neither copy fits")
}

func TestReplyMayBeInAnotherFile(t *testing.T) {
	protoProject(t, map[string]string{
		"a.proto":     "message AppendEntriesRequest { uint64 term = 1; uint64 leader_id = 2; }",
		"b.proto":     "message AppendEntriesResponse { uint64 term = 1; bool success = 2; }",
		"all.proto":   `import "a.proto"; import "b.proto";`,
		"other.proto": "package other; message AppendEntriesResponse { uint64 term = 1; bool full = 2; }",
	})
	for _, files := range [][]string{{"b.proto", "a.proto"}, {"a.proto", "other.proto", "b.proto"}, {"all.proto"}} {
		schema, err := LoadProto(files...)
		require.NoError(t, err)
		records := postTo(t, schema, "/appendEntries", "\x08\x01\x10\x01", 200, "\x08\x01\x10\x01")
		require.Len(t, records, 2, files)
		require.Equal(t, record.Boolean(true), records[1].Body.Get("success"), files)
	}
}
