package serverclient

import (
	"io"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/kv"
)

func TestRedisOutcomes(t *testing.T) {
	const client = "redis: {address: \"{ip}:6379\", delete: \"DEL {key}\"}\n  definite: [^-MOVED]"
	sent := map[kv.Op]string{
		kv.Put: "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$3\r\na b\r\n", kv.Get: "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n",
		kv.Delete: "*2\r\n$3\r\nDEL\r\n$1\r\nk\r\n",
	}
	for _, c := range []struct {
		op     kv.Op
		reply  string
		status kv.Status
		value  string
	}{
		{kv.Put, "+OK\r\n", kv.OK, ""},
		{kv.Put, "-ERR leadership lost\r\n", kv.Unknown, ""},
		{kv.Put, "-MOVED 0 n2:6379\r\n", kv.NotLeader, ""},
		{kv.Put, "OK\r\n", kv.Unknown, ""},
		{kv.Put, "$-1\r\n", kv.Unknown, ""},
		{kv.Get, "$4\r\na\r\nb\r\n", kv.OK, "a\r\nb"},
		{kv.Get, "+c1-1\r\n", kv.OK, "c1-1"},
		{kv.Get, "$-1\r\n", kv.OK, ""},
		{kv.Get, "$4\r\nc1", kv.Unknown, ""},
		{kv.Get, "$2\r\nc1-1\r\n", kv.Unknown, ""},
		{kv.Get, "*1\r\n$1\r\na\r\n", kv.Unknown, ""},
		{kv.Delete, ":0\r\n", kv.OK, ""},
	} {
		h := startTCP(t, client, kv.Request{Op: c.op, Key: "k", Value: "a b"})
		require.Equal(t, sent[c.op], h.sent)
		h.respond(c.reply)
		h.hangUp()
		require.Len(t, h.replies, 1, c.reply)
		require.Equal(t, c.status, h.replies[0].Status, c.reply)
		require.Equal(t, c.value, h.replies[0].Result.Value, c.reply)
	}
}

func FuzzRedis(f *testing.F) {
	for _, seed := range []string{"+OK\r\n", "$2\r\nab\r\n", "$-1\r\n", "\r\n", "$99999999999999999999\r\n"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, input []byte) {
		whole, err := parseRedis(input, false)
		if err != nil {
			return
		}
		if part, err := parseRedis(input[:len(input)/2], false); err != nil {
			require.ErrorIs(t, err, io.ErrUnexpectedEOF)
		} else {
			require.Equal(t, whole, part)
		}
	})
}

func TestUnfinishedResponseIsKept(t *testing.T) {
	h := &fakeHost{}
	c := &TCP{Interpreter: interpreterOf(parseClient(t, `line: {`+lineKeys+`ok: ^OK}`)), Host: h}
	c.Do(kv.Request{Op: kv.Put, Key: "k", Value: "v"}, h.done)
	h.respond("OK")
	require.Equal(t, "OK", string(c.Unfinished()))
	h.respond("\n")
	require.Empty(t, c.Unfinished())
}

func TestErrorOfJSONRPC2IsQuotedAsJSON(t *testing.T) {
	r, err := parseJSONRPC([]byte(`{"jsonrpc":"2.0","id":null,"error":{"code":-32600,"message":"Invalid"}}`), false)
	require.NoError(t, err)
	require.Contains(t, r.String(), `{"code":-32600,"message":"Invalid"}`)
	require.Contains(t, r.String(), "sends JSON-RPC 1.0")
}
