package serverclient

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/serverfile"
	"raftsim/raft/kv"
)

func TestRedisOutcomes(t *testing.T) {
	const client = `redis: {address: "{ip}:6379", delete: "DEL {key}", cas: "SET {key} {value} IFEQ {expect}"}` +
		"\n  definite: [^-NOLEADER]\n  unknown: [^-MOVED 1]"
	sent := map[kv.Op]string{
		kv.Put: "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$3\r\na b\r\n", kv.Get: "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n",
		kv.Delete: "*2\r\n$3\r\nDEL\r\n$1\r\nk\r\n",
		kv.CAS:    "*5\r\n$3\r\nSET\r\n$1\r\nk\r\n$3\r\na b\r\n$4\r\nIFEQ\r\n$1\r\ne\r\n",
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
		{kv.Put, "-ASK 0 n2:6379\r\n", kv.NotLeader, ""},
		{kv.Put, "-MOVED 1 n2:6379\r\n", kv.Unknown, ""},
		{kv.Put, "-MOVEDX\r\n", kv.Unknown, ""},
		{kv.Put, "!10\r\nNOLEADER x\r\n", kv.NotLeader, ""},
		{kv.Put, "*2\r\n:1\r\n*1\r\n+OK\r\n", kv.OK, ""},
		{kv.Put, "*2\r\n+OK\r\n-MOVED 0 n2:6379\r\n", kv.Unknown, ""},
		{kv.Put, "*2\r\n+OK\r\n", kv.Unknown, ""},
		{kv.Put, "%1\r\n+id\r\n:1\r\n", kv.OK, ""},
		{kv.Put, "%1\r\n+id\r\n", kv.Unknown, ""},
		{kv.Put, "*-1\r\n", kv.Unknown, ""},
		{kv.Put, ">1\r\n+OK\r\n", kv.Unknown, ""},
		{kv.Put, strings.Repeat("*1\r\n", 100) + "+OK\r\n", kv.Unknown, ""},
		{kv.Get, "*1\r\n$1\r\na\r\n", kv.OK, "a"},
		{kv.Get, "*1\r\n$-1\r\n", kv.OK, ""},
		{kv.Get, "*0\r\n", kv.OK, ""},
		{kv.Get, "*2\r\n+a\r\n+b\r\n", kv.Unknown, ""},
		{kv.Get, "_\r\n", kv.OK, ""},
		{kv.Get, "=5\r\ntxt:a\r\n", kv.OK, "a"},
		{kv.Get, ">1\r\n+news\r\n|1\r\n+ttl\r\n:1\r\n+a\r\n", kv.OK, "a"},
		{kv.CAS, "+OK\r\n", kv.OK, "e"},
		{kv.CAS, ":1\r\n", kv.OK, "e"},
		{kv.CAS, ":0\r\n", kv.Refused, ""},
		{kv.CAS, "$-1\r\n", kv.Refused, ""},
		{kv.CAS, "-ERR timeout\r\n", kv.Unknown, ""},
		{kv.Delete, ":0\r\n", kv.OK, ""},
	} {
		q := kv.Request{Op: c.op, Key: "k", Value: "a b"}
		if c.op == kv.CAS {
			q.Expect = "e"
		}
		h := startTCP(t, client, q)
		require.Equal(t, sent[c.op], h.sent)
		h.respond(c.reply)
		h.hangUp()
		require.Len(t, h.replies, 1, c.reply)
		require.Equal(t, c.status, h.replies[0].Status, c.reply)
		require.Equal(t, c.value, h.replies[0].Result.Value, c.reply)
	}
}

func TestRedisAuthPrecedesTheCommand(t *testing.T) {
	const client, auth = `redis: {address: "{ip}:1", auth: "u 'p w'"}`, "*3\r\n$4\r\nAUTH\r\n$1\r\nu\r\n$3\r\np w\r\n"
	h := startTCP(t, client, kv.Request{Op: kv.Get, Key: "k"})
	h.respond("+O")
	require.Equal(t, auth, h.sent)
	h.respond("K\r\n")
	require.Contains(t, h.sent, "GET")
	require.Empty(t, h.replies)
	h.respond("+a\r\n")
	require.Equal(t, "a", h.replies[0].Result.Value)

	h = startTCP(t, client, kv.Request{Op: kv.Put, Key: "k"})
	h.respond("-WRONGPASS\r\n")
	require.Equal(t, auth, h.sent)
	require.Equal(t, kv.NotLeader, h.replies[0].Status)
	require.ErrorContains(t, h.replies[0].Err, "WRONGPASS")
}

func TestRedisQuotes(t *testing.T) {
	for command, want := range map[string][]string{
		` EVAL  "return 1" 0 `: {"EVAL", "return 1", "0"},
		`a "" ''`:              {"a", "", ""},
		`{"a":1} '{"b": 1}'`:   {`{"a":1}`, `{"b": 1}`},
		`"\x41\n\"\q\xz"`:      {"A\n\"qxz"},
		`'\n\''`:               {`\n'`},
		`a "b`:                 nil,
		`"a"b`:                 nil,
		`'a\'`:                 nil,
		` `:                    nil,
	} {
		words, err := serverfile.RedisWords(command)
		require.Equal(t, want, words, command)
		require.Equal(t, want == nil, err != nil, command)
	}
	const script = `redis: {address: "{ip}:1", write: 'EVAL "set {key}" {value}'}`
	h := startTCP(t, script, kv.Request{Op: kv.Put, Key: "k", Value: `"`})
	require.Equal(t, "*3\r\n$4\r\nEVAL\r\n$5\r\nset k\r\n$1\r\n\"\r\n", h.sent)
	unclosed := strings.Replace(script, `{key}"`, "{key}", 1)
	_, err := serverfile.Parse("s.yaml", []byte("name: s\ncommand: [s]\nclient:\n  "+unclosed))
	require.ErrorContains(t, err, "a quote is not closed")
}

func FuzzRedis(f *testing.F) {
	for _, seed := range []string{
		"+OK\r\n", "$2\r\nab\r\n", "$-1\r\n", "\r\n", "$99999999999999999999\r\n", "*2\r\n%0\r\n=1\r\na\r\n",
		"*99999999\r\n",
	} {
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
