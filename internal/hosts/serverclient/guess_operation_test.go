package serverclient

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/wire/record"
)

const goSource = `package main
import "net/rpc"
type PutAppendArgs struct {
	Key, Value string
	Op         string // Put or Append
	ClientID   int64
	Seq        uint64
}
type GetArgs struct{ Key string }
type VoteArgs struct{ Term int; Name string }
func (kv *KV) PutAppend(args *PutAppendArgs, reply *Reply) error { return nil }
func (kv *KV) Get(args *GetArgs, reply *Reply) error { return nil }
func (kv *KV) Poll(args *VoteArgs, reply *Reply) error { return nil }
func main() { rpc.HandleHTTP(); http.HandleFunc("POST /api/tally/{name}/add", add) }
`

func TestGuessOperation(t *testing.T) {
	const (
		verbs   = `http: {write: {url: "http://{ip}:1/set", body: '{"key": "{key}", "value": "{value}"}'}}`
		query   = `http: {write: {url: "http://{ip}:1/put?k={key}&v={value}"}}`
		command = `http: {write: {url: "http://{ip}:1/do", body: '{"command": "SET {key} {value}"}'}}`
		grpc    = `grpc: {address: "{ip}:1", write: {method: Put, request: {key: "{key}", value: "{value|base64}"}}}`
		rpc     = `rpc: {address: "{ip}:1", write: {method: KV.PutAppend, args: {Op: Put, Key: "{key}", Value: "{value}"}}}`
	)
	routes, schema := &Routes{}, guessSchema(t)
	routes.Scan(goSource)
	for _, c := range []struct {
		client string
		name   serverfile.OperationName
		want   string
	}{
		{verbs, serverfile.OpRead, `{"method":"GET","url":"http://{ip}:1/get?key={key}"}`},
		{verbs, serverfile.OpRead, `{"method":"GET","url":"http://{ip}:1/get/{key}"}`},
		{verbs, serverfile.OpDelete, `{"body":"{\"key\": \"{key}\"}","method":"POST","url":"http://{ip}:1/delete"}`},
		{verbs, serverfile.OpIncrement, `\"value\": \"1\"}","method":"POST","url":"http://{ip}:1/incr"}`},
		{verbs, serverfile.OpIncrement, `{"method":"POST","url":"http://{ip}:1/api/tally/{key}/add"}`},
		{query, serverfile.OpDelete, `{"method":"GET","url":"http://{ip}:1/del?k={key}"}`},
		{query, serverfile.OpAppend, `{"method":"GET","url":"http://{ip}:1/append?k={key}&v={value}"}`},
		{command, serverfile.OpRead, `{"body":"{\"command\": \"GET {key}\"}","method":"POST"`},
		{grpc, serverfile.OpRead, `{"method":"KV/Get","request":"{\"key\":\"{key}\"`},
		{rpc, serverfile.OpRead, `{"args":"{\"Key\":\"{key}\"}","method":"KV.Get"}`},
		{rpc, serverfile.OpAppend, `\"Op\":\"Append\",\"Key\":\"{key}\",\"Value\":\"{value}\"}","method":"KV.PutAppend"}`},
	} {
		all := ""
		for _, guess := range GuessOperation(c.name, &parseClient(t, c.client).Client, schema, routes) {
			all += guess.JSON() + "\n"
		}
		require.Contains(t, all, c.want)
	}
}

func TestRespellTriesOtherBodies(t *testing.T) {
	client := parseClient(t, `http: {write: {url: "http://{ip}:1/key/{key}", body: '{"value": "{value}"}'}}`).Client
	var all []string
	for _, guess := range Respell(&client) {
		all = append(all, guess.JSON())
	}
	require.Equal(t, []string{
		`{"http":{"write":{"body":"{\"{key}\": \"{value}\"}"}}}`,
		`{"http":{"write":{"body":"{\"key\": \"{key}\", \"value\": \"{value}\"}"}}}`,
		`{"http":{"write":{"body":"{value}"}}}`,
	}, all)
}

func TestGuessRPCFromSource(t *testing.T) {
	routes := &Routes{}
	routes.Scan(goSource)
	families := routes.api.rpcFamilies()
	require.Len(t, families, 2, "over HTTP and TCP")
	require.Len(t, families[0], 1, "neither Get, nor Poll with its term")
	require.JSONEq(t, `{"rpc": {"address": "{ip}:{port}", "transport": "http", "write": {"method": "KV.PutAppend", "args":
		{"Key": "{key}", "Value": "{value}", "Op": "SET", "ClientID.int": "{number}", "Seq.uint": "{number}"}}}}`,
		families[0][0][0].JSON())
}

func TestLocateValue(t *testing.T) {
	g := guessOf("http", object{"read": object{}})
	for body, want := range map[string]string{
		"c2-7\n":                       `{}`,
		`"c2-7"`:                       `{"value":"."}`,
		`{"data": {"k9": "c2-7"}}`:     `{"value":"data.{key}"}`,
		`{"kvs": [{"v": "YzItNw=="}]}`: `{"base64":true,"value":"kvs.0.v"}`,
	} {
		located := g.Locate(serverfile.OpRead, &Response{Body: []byte(body)}, "k9", "c2-7")
		require.Len(t, located, 1, body)
		require.JSONEq(t, `{"http": {"read": `+want+`}}`, located[0].JSON())
	}
	require.Empty(t, g.Locate(serverfile.OpRead, &Response{Body: []byte(`{"log": "set k9 c2-7"}`)}, "k9", "c2-7"))
}

func TestGuessedRequestInheritsHeaders(t *testing.T) {
	f := parseClient(t, `http: {write: {url: "http://{ip}:1/{key}", body: "{value}", headers: {Auth: secret}}}`)
	guess := GuessOperation(serverfile.OpRead, &f.Client, nil, &Routes{})[0]
	require.NotContains(t, guess.JSON(), "secret", "guesses are cached")
	extended, err := f.WithClient(guess.JSON())
	require.NoError(t, err)
	require.Equal(t, "secret", extended.Client.HTTP.Read.Headers["Auth"].Text)
	require.True(t, f.Client.WriteOnly(), "the original is unchanged")
}

func TestMistakesInOperations(t *testing.T) {
	const http = `http: {write: {url: "http://{ip}:1/{key}", body: "{value}"}, `
	const read = `read: {url: "http://{ip}:1/{key}"}, `
	const line = `line: {address: "{ip}:1", ok: OK, write: "SET {key} {value}", `
	for client, want := range map[string]string{
		http + `delete: {url: "http://{ip}:1/{key}"}}`:                       "delete needs a read",
		http + read + `append: {url: "http://{ip}:1/{key}"}}`:                "does not use {value}",
		http + read + `increment: {url: "http://{ip}:1/"}}`:                  "does not use {key}",
		http + read + `counter: {url: "http://{ip}:1/{key}"}}`:               "counter needs an increment",
		http + read + "}\n  also: [delete]":                                  "also needs a command",
		"command: [c]\n  also: [append]":                                     `unknown request "append"`,
		line + `read: "GET {key}\n"}`:                                        "a request is one line",
		line + `value: "^V"}`:                                                "value needs a group",
		line + `missing: 404}`:                                               "missing must be a pattern",
		`rpc: {address: "{ip}:1", write: {method: Set, args: a}}`:            "a method with its service",
		`gob: {address: "{ip}:1", write: {method: S.Set, args: a}}`:          "a gob value has no method",
		`rpc: {address: a:1, transport: udp, write: {method: S.A, args: a}}`: `unknown transport "udp"`,
	} {
		_, err := serverfile.Parse("s.yaml", []byte("name: s\ncommand: [s]\nclient:\n  "+client))
		require.ErrorContains(t, err, want)
	}
}

func FuzzGuessesFromSource(f *testing.F) {
	f.Add(goSource, `{"a": ["c2-7"]}`)
	f.Add("gob.NewDecoder(c)\ntype Request struct{ Next *Request; Command any }", "VALUE k9 c2-7")
	client := &parseClient(f, `http: {write: {url: "http://{ip}:1/kv/{key}", body: "{value}"}}`).Client
	f.Fuzz(func(t *testing.T, source, body string) {
		routes := &Routes{}
		routes.Scan(source)
		for _, family := range GuessWrites(nil, routes, record.Gob, true) {
			require.NotEmpty(t, family[0][0].AtPort("1").Describe(serverfile.OpWrite))
		}
		for _, family := range routes.api.rpcFamilies() {
			for _, pinned := range family[0][0].Pinned() {
				require.Equal(t, "rpc", pinned.Protocol())
			}
		}
		for _, guess := range GuessOperation(serverfile.OpRead, client, nil, routes) {
			for _, protocol := range []string{"", "line"} {
				for _, located := range guess.Locate(serverfile.OpRead, &Response{Body: []byte(body), protocol: protocol},
					"k9", "c2-7") {
					require.Equal(t, "http", located.Protocol())
				}
			}
		}
	})
}
