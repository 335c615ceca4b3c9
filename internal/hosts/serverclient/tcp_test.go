package serverclient

import (
	"bytes"
	"encoding/gob"
	"errors"
	"io"
	"net/rpc"
	"net/rpc/jsonrpc"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/serverfile"
	"raftsim/raft/kv"
)

func parseClient(t testing.TB, client string) *serverfile.File {
	t.Helper()
	f, err := serverfile.Parse("s.yaml", []byte("name: s\ncommand: [s]\nclient:\n  "+client))
	require.NoError(t, err)
	return f
}

// startTCP sends a request with the client that a server file describes.
func startTCP(t testing.TB, client string, q kv.Request) *fakeHost {
	t.Helper()
	h := &fakeHost{}
	(&TCP{Interpreter: interpreterOf(parseClient(t, client)), Host: h}).Do(q, h.done)
	return h
}

const lineKeys = `address: "{ip}:1", write: "SET {key} {value}", read: "GET {key}", delete: "DEL {key}", ` +
	`increment: "INCR {key}", `

func TestLineOutcomes(t *testing.T) {
	const plain = `line: {` + lineKeys + `ok: ^OK, missing: ^NONE, counter: "COUNT {key}"}`
	const redis = `line: {` + lineKeys + `ok: '^[+:]', value: '^(c.*)', missing: '^\$-1', ignore: '^\$\d', crlf: true}`
	for _, c := range []struct {
		client, key string
		op          kv.Op
		sent, reply string
		status      kv.Status
		value       string
	}{
		{plain, "k", kv.Put, "SET k v\n", "OK\n", kv.OK, ""},
		{plain, "k", kv.Put, "SET k v\n", "NOT OK\n", kv.Unknown, ""},
		{plain, "k", kv.Put, "SET k v\n", "NONE\n", kv.Unknown, ""},
		{plain, "k", kv.Put, "SET k v\n", "", kv.Unknown, ""},
		{plain, "k", kv.Get, "GET k\n", "OK c1-1\r\n", kv.OK, "c1-1"},
		{plain, "k", kv.Get, "GET k\n", "OK c1-1", kv.OK, "c1-1"},
		{plain, "k", kv.Get, "GET k\n", "NONE\n", kv.OK, ""},
		{plain, "k", kv.Delete, "DEL k\n", "NONE\n", kv.Refused, ""},
		{plain, "counter1", kv.Increment, "INCR counter1\n", "OK 4\n", kv.OK, ""},
		{plain, "counter1", kv.Get, "COUNT counter1\n", "OK 4\n", kv.OK, "4"},
		{redis, "k", kv.Get, "GET k\r\n", "$4\r\nc1-1\r\n", kv.OK, "c1-1"},
		{redis, "k", kv.Get, "GET k\r\n", "$-1\r\n", kv.OK, ""},
		{redis, "k", kv.Get, "GET k\r\n", "-MOVED\r\n", kv.Unknown, ""},
	} {
		h := startTCP(t, c.client, kv.Request{Op: c.op, Key: c.key, Value: "v"})
		require.Equal(t, c.sent, h.sent)
		h.respond(c.reply)
		h.hangUp()
		require.Len(t, h.replies, 1, c.reply)
		require.Equal(t, c.status, h.replies[0].Status, c.reply)
		require.Equal(t, c.value, h.replies[0].Result.Value, c.reply)
	}
	h := startTCP(t, plain, kv.Request{Op: kv.Append, Key: "k"})
	require.ErrorIs(t, h.replies[0].Err, ErrUnsupported)
}

type (
	Args struct {
		Key, Other string
		Seq        int32
		Client     uint64
		Data       []byte
		Command    any
		Sync       bool
		Pairs      []Pair
		Inner      struct{ Value string }
	}
	Pair struct {
		Value string
		N     int
	}
	Answer struct {
		OK    bool
		Value string
	}
	Store struct{ got Args }
)

const allTypes = `{Key: "{key}", Seq.int: "{number}", Client.uint: 70000, Data.bytes: "{value}", ` +
	`Command.any: "{value}", Sync: true, Pairs: [{Value: a, N: -300}, {Value: "", N: 0}], Inner: {Value: b}}`

func allValues(key string) Args {
	return Args{
		Key: key, Seq: 7, Client: 70000, Data: []byte("v"), Command: "v", Sync: true, Pairs: []Pair{{"a", -300}, {}},
		Inner: struct{ Value string }{"b"},
	}
}

func (s *Store) Set(a Args, r *Answer) error {
	s.got, r.OK = a, a.Key != "follower"
	if a.Key == "error" {
		return errors.New("not committed")
	}
	return nil
}

func (s *Store) Get(key string, value *string) error {
	*value = "value of " + key
	return nil
}

func TestGobIsDecodedByGo(t *testing.T) {
	const client = `gob: {address: "{ip}:1", write: {args: ` + allTypes + `}, read: {args: "{key}", value: Value}}`
	key := strings.Repeat("k", 200)
	var got Args
	require.NoError(t, gob.NewDecoder(strings.NewReader(
		startTCP(t, client, kv.Request{Op: kv.Put, Key: key, Value: "v"}).sent)).Decode(&got))
	require.Equal(t, allValues(key), got)

	for answer, status := range map[Answer]kv.Status{{true, "x"}: kv.OK, {}: kv.Unknown} {
		h := startTCP(t, client, kv.Request{Op: kv.Get, Key: "k"})
		var reply bytes.Buffer
		require.NoError(t, gob.NewEncoder(&reply).Encode(answer))
		h.respond(reply.String())
		require.Equal(t, status, h.replies[0].Status, "gob omits OK if it is false")
		require.Equal(t, answer.Value, h.replies[0].Result.Value)
	}
}

// bufferConn is a connection that ends after its input.
type bufferConn struct {
	io.Reader
	io.Writer
}

func (bufferConn) Close() error { return nil }

func TestRPCIsServedByGo(t *testing.T) {
	for _, transport := range []string{"tcp", "http", "json"} {
		store, server := &Store{}, rpc.NewServer()
		require.NoError(t, server.Register(store))
		call := func(op kv.Op, key string) Reply {
			h := startTCP(t, `rpc: {address: "{ip}:1", transport: `+transport+`, write: {method: Store.Set, args: `+
				allTypes+`}, read: {method: Store.Get, args: "{key}"}}`, kv.Request{Op: op, Key: key, Value: "v"})
			if transport == "http" {
				require.Equal(t, "CONNECT /_goRPC_ HTTP/1.0\n\n", h.sent)
				h.sent = ""
				h.respond("HTTP/1.0 200 Connected to Go RPC\n\n")
			}
			var out bytes.Buffer
			if conn := (bufferConn{strings.NewReader(h.sent), &out}); transport == "json" {
				server.ServeCodec(jsonrpc.NewServerCodec(conn))
			} else {
				server.ServeConn(conn)
			}
			h.respond(out.String())
			require.Len(t, h.replies, 1, transport)
			require.True(t, h.dead, "the connection is closed")
			return h.replies[0]
		}
		require.Equal(t, kv.OK, call(kv.Put, "k").Status, transport)
		require.Equal(t, allValues("k"), store.got, transport)
		require.Equal(t, kv.Unknown, call(kv.Put, "follower").Status, transport)
		require.ErrorContains(t, call(kv.Put, "error").Err, "not committed", transport)
		require.Equal(t, "value of k", call(kv.Get, "k").Result.Value, transport)
	}
}

func TestArgsThatGobCannotCarry(t *testing.T) {
	for args, want := range map[string]string{
		`{N.int: "{value}"}`:    "4: the args of write: N: strconv.ParseInt",
		`{N.float: 1}`:          "unknown type .float",
		`{L: [1, a]}`:           "differ in type",
		`{L: []}`:               "an empty list has no type",
		`{S.bytes: {A: 1}}`:     "cannot be sent as a gob bytes value",
		`'{"Key": "{key}", ok'`: "invalid character",
	} {
		f := parseClient(t, `gob: {address: "{ip}:1", write: {args: `+args+`}}`)
		require.ErrorContains(t, CheckMessages(&f.Client), want)
	}
}

func FuzzTCPResponse(f *testing.F) {
	var reply bytes.Buffer
	encoder := gob.NewEncoder(&reply)
	require.NoError(f, errors.Join(encoder.Encode(rpc.Response{}), encoder.Encode(Answer{true, "v"})))
	f.Add(reply.String())
	f.Add("HTTP/1.0 200 Connected to Go RPC\n\n" + reply.String())
	f.Add(`{"id": 0, "result": "v", "error": null}` + "\n")
	const calls = `address: "{ip}:1", write: {method: S.Set, args: "{value}"}`
	f.Fuzz(func(t *testing.T, input string) {
		for _, client := range []string{
			`line: {` + lineKeys + `ok: ^OK}`, `gob: {address: "{ip}:1", write: {args: "{value}"}}`, `rpc: {` + calls + `}`,
			`rpc: {transport: http, ` + calls + `}`, `rpc: {transport: json, ` + calls + `}`,
		} {
			h := startTCP(t, client, kv.Request{Op: kv.Put, Key: "k", Value: "v"})
			h.respond(input)
			h.hangUp()
			require.Len(t, h.replies, 1)
		}
	})
}
