package framing

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire/record"
)

func routeSchema(t testing.TB) *Schema {
	t.Helper()
	file := filepath.Join(t.TempDir(), "peers.proto")
	require.NoError(t, os.WriteFile(file, []byte(`syntax = "proto3";
		message RequestVoteArgs { string candidate = 1; int64 term = 2; }
		message RequestVoteReply { int64 term = 1; bool granted = 2; }
		message PreVoteArgs { int64 term = 1; }
		message PreVoteReply { int64 term = 1; }
		message AppendEntries { int64 term = 1; }
		message AppendEntriesResponse { bool success = 1; }
		message PutRequest { string key = 1; }`), 0o600))
	schema, err := LoadProto(file)
	require.NoError(t, err)
	return schema
}

func postTo(t testing.TB, schema *Schema, path, request string, status int, reply string) []record.Record {
	t.Helper()
	return postOn(t, NewConn(schema), path, "", request, status, reply)
}

func postOn(t testing.TB, c *Conn, path, contentType, request string, status int, reply string) []record.Record {
	t.Helper()
	sent, err := c.Feed(FromClient,
		fmt.Appendf(nil, "POST %s HTTP/1.1\r\nHost: a\r\nContent-Type: %s\r\nContent-Length: %d\r\n\r\n%s",
			path, contentType, len(request), request))
	require.NoError(t, err)
	records := append([]record.Record(nil), sent...)
	answered, err := c.Feed(FromServer,
		fmt.Appendf(nil, "HTTP/1.1 %d X\r\nContent-Length: %d\r\n\r\n%s", status, len(reply), reply))
	require.NoError(t, err)
	return append(records, answered...)
}

func TestProtobufOverHTTP(t *testing.T) {
	schema := routeSchema(t)
	records := postTo(t, schema, "/raft/request-vote", "\n\x02n1\x10\x03", 200, "\x08\x03\x10\x01")
	require.Equal(t, "n1", records[0].Body.Get("candidate").Text, "the first byte is also a line feed")
	require.Equal(t, record.Boolean(true), records[1].Body.Get("granted"))

	records = postTo(t, schema, "/append", "\x08\x03", 200, "")
	require.Equal(t, record.Boolean(false), records[1].Body.Get("success"), "an empty reply has the defaults")
	require.Equal(t, "HTTP 503: busy", postTo(t, schema, "/append", "\x08\x03", 503, "busy")[1].Error)
	require.Contains(t, postTo(t, schema, "/append", "\x08\x03\x10\x01", 204, "")[0].Problem, "does not match")

	records = postTo(t, schema, "/append", `{"term": 3}`, 200, "")
	require.Len(t, records, 1, "an empty response to JSON is no reply")
	require.Equal(t, record.HTTP, records[0].Protocol)
	for _, path := range []string{"/vote", "/put"} { // ambiguous, and not Raft's
		require.Contains(t, postTo(t, schema, path, "\x08\x03", 200, "")[0].Problem, "not JSON")
	}
}

func TestChooserGetsTheMessagesThatFit(t *testing.T) {
	const form = "application/x-www-form-urlencoded"
	var offered []string
	c := NewConn(routeSchema(t))
	c.ChooseWith(func(_ string, readings []record.Reading) int {
		offered = nil
		for _, r := range readings {
			offered = append(offered, r.Message)
		}
		return slices.Index(offered, "AppendEntries")
	})
	records := postOn(t, c, "/sync", form, "\x08\x03", 200, "\x08\x01")
	require.Equal(t, []string{"PreVoteArgs", "AppendEntries"}, offered)
	require.Equal(t, record.Boolean(true), records[1].Body.Get("success"))

	records = postOn(t, c, "/sync", form, "\n\x02k1", 200, "")
	require.Equal(t, []string{"RequestVoteArgs", "PutRequest"}, offered)
	require.Contains(t, records[0].Problem, "matches no message")

	for _, text := range []string{"term=3", `{"term": 3}`, "\n" + `{"term": 3}`} {
		records = postOn(t, c, "/append", form, text, 200, "")
		require.Equal(t, record.Integer(3), records[0].Body.Get("term"), text)
		require.Equal(t, record.HTTP, records[0].Protocol)
	}
}

func TestUndescribedProtobufKeepsItsBytes(t *testing.T) {
	const heartbeat = "\x08\x08\x10\x01\x18\x02\x20\x0a"
	records := postTo(t, nil, "/raft", heartbeat, 200, "")
	require.Len(t, records, 1)
	require.True(t, records[0].Undescribed)
	require.Equal(t, heartbeat, records[0].Body.Text)
	require.False(t, postTo(t, nil, "/kv", "a value", 200, "")[0].Undescribed)
}

func FuzzProtobufOverHTTP(f *testing.F) {
	schema := routeSchema(f)
	f.Add("\n\x02n1\x10\x03", "\x08\x03")
	f.Fuzz(func(t *testing.T, request, reply string) {
		if records := postTo(t, schema, "/request_vote", request, 200, reply); request != "" {
			require.False(t, records[0].Reply)
		}
	})
}
