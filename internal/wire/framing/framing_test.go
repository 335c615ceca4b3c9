package framing

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"encoding/gob"
	"fmt"
	"net/rpc"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tinylib/msgp/msgp"
	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"

	"raftsim/internal/wire/record"
	"raftsim/raft/raftpb"
)

// exchange is a connection on which the client writes everything before the server does.
type exchange struct {
	name, client, server string
	want                 []string
}

func show(v record.Value) string {
	var parts []string
	for _, f := range v.Fields {
		parts = append(parts, strings.TrimPrefix(f.Name+":"+show(f.Value), ":"))
	}
	return [...]string{
		record.Null: "null", record.Bool: fmt.Sprint(v.Int == 1), record.Int: fmt.Sprint(v.Int),
		record.Text: "'" + v.Text + "'", record.List: "[" + strings.Join(parts, " ") + "]",
		record.Object: "{" + strings.Join(parts, " ") + "}",
	}[v.Kind]
}

func describe(records []record.Record) []string {
	var lines []string
	for _, r := range records {
		arrow := map[bool]string{false: ">", true: "<"}[r.Reply]
		line := fmt.Sprintf("%s%d %s %s %s", arrow, r.Call, r.Method, show(r.Body), r.Problem)
		lines = append(lines, strings.TrimSpace(line))
	}
	return lines
}

// decode feeds the exchange in writes of the given size.
func decode(t testing.TB, schema *Schema, e exchange, size int) ([]record.Record, error) {
	c := NewConn(schema)
	var all []record.Record
	for dir, stream := range []string{e.client, e.server} {
		for from := 0; from < len(stream); from += size {
			to := min(from+size, len(stream))
			records, err := c.Feed(Direction(dir), []byte(stream[from:to]))
			for _, r := range records {
				require.LessOrEqual(t, r.End, int64(max(to, len(e.client))))
			}
			if all = append(all, records...); err != nil {
				return all, err
			}
		}
	}
	records, err := c.Close(FromServer)
	return append(all, records...), err
}

func gzipped(t testing.TB, data string) string {
	var b bytes.Buffer
	w, err := gzip.NewWriterLevel(&b, gzip.BestCompression)
	require.NoError(t, err)
	_, err = w.Write([]byte(data))
	require.NoError(t, err)
	require.NoError(t, w.Close())
	return b.String()
}

func sized(width int, payload string) string {
	return string(binary.BigEndian.AppendUint64(nil, uint64(len(payload)))[8-width:]) + payload
}

func gobs(t testing.TB, values ...any) string {
	var b bytes.Buffer
	encoder := gob.NewEncoder(&b)
	for _, v := range values {
		require.NoError(t, encoder.Encode(v))
	}
	return b.String()
}

func pack(t testing.TB, v any) string {
	b, err := msgp.AppendIntf(nil, v)
	require.NoError(t, err)
	return string(b)
}

// pb encodes pairs of a field number and an int or a string.
func pb(pairs ...any) string {
	var b []byte
	for i := 0; i < len(pairs); i += 2 {
		number, _ := pairs[i].(int)
		switch v := pairs[i+1].(type) {
		case int:
			b = protowire.AppendVarint(protowire.AppendTag(b, protowire.Number(number), protowire.VarintType), uint64(v))
		case string:
			b = protowire.AppendString(protowire.AppendTag(b, protowire.Number(number), protowire.BytesType), v)
		}
	}
	return string(b)
}

// grpcSide writes one side of a call. It splits the headers and the data over two frames each.
func grpcSide(t testing.TB, path, encoding, data string) string {
	var out, block bytes.Buffer
	encoder := hpack.NewEncoder(&block)
	for _, f := range [][2]string{
		{":path", path}, {"content-type", "application/grpc"}, {"grpc-encoding", encoding}, {"grpc-timeout", "250m"},
	} {
		require.NoError(t, encoder.WriteField(hpack.HeaderField{Name: f[0], Value: f[1]}))
	}
	if path != "" {
		out.WriteString(http2.ClientPreface)
	}
	framer := http2.NewFramer(&out, nil)
	require.NoError(t, framer.WriteSettings())
	require.NoError(t, framer.WriteHeaders(http2.HeadersFrameParam{StreamID: 1, BlockFragment: block.Next(3)}))
	require.NoError(t, framer.WriteContinuation(1, true, block.Bytes()))
	require.NoError(t, framer.WriteData(1, false, []byte(data[:3])))
	require.NoError(t, framer.WriteData(1, true, []byte(data[3:])))
	return out.String()
}

func testSchema(t testing.TB) *Schema {
	path := filepath.Join(t.TempDir(), "r.proto")
	require.NoError(t, os.WriteFile(path, []byte(`syntax = "proto3"; package p; import "google/protobuf/empty.proto";
		service R { rpc Ask(A) returns (B); rpc Ping(google.protobuf.Empty) returns (B); }
		service S { rpc Ping(A) returns (B); }
		message A { int32 term = 1; int64 prev = 2; repeated B list = 3; } message B { bool ok = 1; }`), 0o600))
	schema, err := LoadProto(path)
	require.NoError(t, err)
	schema.methods["/p.R/Ask"][0].source = "r.proto" // errors give the path, which differs between runs
	return schema
}

type (
	testEntry struct {
		Term    int
		Command any
	}
	testArgs struct {
		Term, Prev int
		Entries    []testEntry
	}
	testCommand struct {
		Values map[string]uint
		Inner  any
	}
	testInner    struct{ F float64 }
	testReply    struct{ OK bool }
	testEnvelope struct{ Body []byte }
)

func exchanges(t testing.TB) []exchange {
	gob.Register(testCommand{})
	gob.Register(testInner{})
	plain := func(message string) string { return "\x00" + sized(4, message) }
	chunk := func(data string) string { return fmt.Sprintf("%x\r\n%s\r\n", len(data), data) }
	post := func(path, headers, body string) string {
		return fmt.Sprintf("POST %s HTTP/1.1\r\nHost: a\r\n%sContent-Length: %d\r\n\r\n%s", path, headers, len(body), body)
	}
	const (
		chunked = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
		cluster = "X-Etcd-Cluster-ID: 1\r\n"
		noSnap  = " snapshot:{} reject:0 rejectHint:0}"
	)
	long := `{"a":"` + strings.Repeat("x", '{'-8) + `"}`
	longWant := ">0  {a:'" + strings.Repeat("x", '{'-8) + "'}"
	command := testCommand{map[string]uint{"b": 2, "a": 1}, testInner{1.5}}
	call := gobs(t, rpc.Request{ServiceMethod: "R.Add"}, testArgs{Term: 2, Entries: []testEntry{{1, command}, {2, "x"}}},
		rpc.Request{ServiceMethod: "R.Add", Seq: 1}, testArgs{Prev: -1})
	answer := gobs(t, rpc.Response{ServiceMethod: "R.Add", Seq: 1}, testReply{},
		rpc.Response{ServiceMethod: "R.Add", Error: "no"}, struct{}{})
	calls := []string{
		">1 R.Add {Term:2 Prev:0 Entries:[{Term:1 Command:{Values:{a:1 b:2} Inner:{F:'1.5'}}} {Term:2 Command:'x'}]}",
		">2 R.Add {Term:0 Prev:-1 Entries:[]}",
	}
	pipeline := "\x00" + pack(t, map[string]any{"Term": 300}) + "\x02" + pack(t, map[string]any{"Size": 3}) + "abc" +
		"\x01" + pack(t, map[string]any{"Entries": []any{nil, true, uint64(1 << 40), []byte("x")}})
	replies := pack(t, "") + pack(t, map[string]any{"Success": true}) + pack(t, "failed") + pack(t, nil)
	pipelined := []string{
		">1 AppendEntries {Term:300}", ">2 InstallSnapshot {Size:3}",
		">3 RequestVote {Entries:[null true 1099511627776 'x']}",
		"<1 AppendEntries {Success:true}", "<2 InstallSnapshot null",
	}
	return []exchange{
		{"lines", "{\"a\":\"}\\\"\"}\n{ \"b\": [1.0, null]}", "Reply\n{}OK\n",
			[]string{`>0  {a:'}"'}`, ">0  {b:[1 null]}", "<0 Reply {}"}},
		{"named lines", "Vote {\"a\":1}\n7:{\"a\":2},", "", []string{">0 Vote {a:1}", ">0  {a:2}"}},
		{"length with a brace", sized(4, long) + sized(4, `{"b":1}`), "", []string{longWant, ">0  {b:1}"}},
		{"little-endian length", "{\x00\x00\x00" + long, sized(2, `{"b":1}`), []string{longWant, "<0  {b:1}"}},
		{"HTTP", post("/a", "", `{"x":1}`+"\n") + post("/b", "", "text") + "GET /c?term=3 HTTP/1.1\r\n\r\n",
			"HTTP/1.1 100 Continue\r\n\r\n" + chunked + chunk(`{"y"`) + chunk(":2}") + "0\r\n\r\n" +
				"HTTP/1.1 204 No Content\r\n\r\nHTTP/1.0 200 OK\r\nContent-Encoding: gzip\r\n\r\n" + gzipped(t, `{"z":3}`),
			[]string{">1 /a {x:1}", ">2 /b null the body is not JSON", ">3 /c {term:3}", "<1 /a {y:2}", "<3 /c {z:3}"}},
		{"gRPC stream", grpcSide(t, "/p.R/Ask", "", plain(pb(1, 2, 3, ""))+plain(pb(2, -1))),
			grpcSide(t, "", "gzip", "\x01"+sized(4, gzipped(t, pb(1, 1)))), []string{
				">1 /p.R/Ask {term:2 prev:0 list:[{ok:false}]}", ">1 /p.R/Ask {term:0 prev:-1 list:[]}", "<1 /p.R/Ask {ok:true}",
			}},
		{"gRPC problems", grpcSide(t, "/p.R/Ask", "zstd", "\x01"+sized(4, "x")+plain(pb(9, 1))), "", []string{
			`>1 /p.R/Ask null it is compressed with "zstd"; use gzip or no compression`,
			">1 /p.R/Ask null it does not match p.A in r.proto; is that the file that the server was built from?",
		}},
		{"gRPC without a descriptor", grpcSide(t, "/q/Ask", "", plain("")), "",
			[]string{">1 /q/Ask '' no .proto file describes it; name the file in wire.proto"}},
		{"raftd", grpcSide(t, raftpb.Peer_Deliver_FullMethodName, "", plain(pb(2, pb(1, 4, 10, "")))), "",
			[]string{">1 /raftsim.v1.Peer/Deliver {hello:null messages:[{term:4 timeout_now:{}}] addresses:[] as_of:0}"}},
		{"net/rpc", call, answer, append(calls[:2:2], "<2 R.Add {OK:false}", "<1 R.Add null")},
		{"gob envelope", gobs(t, testEnvelope{[]byte(gobs(t, testReply{true}))}), "", []string{">0  {Body:{OK:true}}"}},
		{"hashicorp", pipeline, replies, pipelined},
		{"hashicorp behind a mux", "\x01" + pipeline, replies, pipelined},
		{"etcd pipeline and snapshot", post("/raft", cluster, pb(1, 5, 4, 2)) +
			post("/raft/snapshot", cluster, sized(8, pb(1, 7, 9, pb(2, pb(2, 8, 3, 2))))+"database"), "", []string{
			">0  {type:5 term:2 logTerm:0 index:0 entries:[] commit:0" + noSnap,
			">0  {type:7 term:0 logTerm:0 index:0 entries:[] commit:0 snapshot:{metadata:{index:8 term:2}} reject:0 " +
				"rejectHint:0}",
		}},
		{"etcd msgappv2", "GET /raft/stream/msgapp/1 HTTP/1.1\r\n" + cluster + "\r\n",
			chunked + chunk("\x00\x02"+sized(8, pb(1, 3, 4, 2, 5, 1, 6, 4, 7, pb(2, 2, 3, 5)))) +
				chunk("\x01\x00\x00\x00\x00\x00\x00\x00\x01") +
				chunk(sized(8, pb(2, 2, 3, 6, 4, "x"))+"\x00\x00\x00\x00\x00\x00\x00\x05"), []string{
				">0  {type:3 term:2 logTerm:1 index:4 entries:[{Type:0 Term:2 Index:5 Data:''}] commit:0" + noSnap,
				">0  {type:3 term:2 logTerm:2 index:5 entries:[{Type:0 Term:2 Index:6 Data:'x'}] commit:5 reject:0}",
			}},
	}
}

func TestProtocols(t *testing.T) {
	schema := testSchema(t)
	for _, e := range exchanges(t) {
		t.Run(e.name, func(t *testing.T) {
			whole, err := decode(t, schema, e, 1<<20)
			require.NoError(t, err)
			require.Equal(t, e.want, describe(whole))
			for _, size := range []int{1, 2, 7} {
				split, err := decode(t, schema, e, size)
				require.NoError(t, err)
				require.Equal(t, whole, split, "writes of %d bytes", size)
			}
		})
	}
}

func TestEndIsTheLastByteOfTheValue(t *testing.T) {
	request := "POST /a HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n{\r\n2\r\n}\n\r\n0\r\n\r\n"
	records, err := NewConn(nil).Feed(FromClient, []byte(request))
	require.NoError(t, err)
	require.Len(t, records, 1)
	require.EqualValues(t, strings.Index(request, "}")+1, records[0].End)
}

func TestNetRPCOverConnect(t *testing.T) {
	c := NewConn(nil)
	var all []record.Record
	for i, data := range []string{
		"CONNECT /_goRPC_ HTTP/1.0\n\n", "HTTP/1.0 200 Connected to Go RPC\n\n",
		gobs(t, rpc.Request{ServiceMethod: "R.Ask"}, testReply{}), gobs(t, rpc.Response{ServiceMethod: "R.Ask"}, true),
	} {
		records, err := c.Feed(Direction(i%2), []byte(data))
		require.NoError(t, err)
		all = append(all, records...)
	}
	require.Equal(t, []string{">1 R.Ask {OK:false}", "<1 R.Ask true"}, describe(all))
}

func TestErrors(t *testing.T) {
	for reason, stream := range map[string]string{
		"uses TLS":            "\x16\x03\x01\x02\x00\x01",
		"a connection begins": strings.Repeat("\xfe", 50),
		"invalid JSON":        `{"a":1,}`,
		"nested too deeply":   `{"a":` + strings.Repeat("[", 99) + strings.Repeat("]", 99) + "}",
		"larger than 16 MiB":  `{"a":"` + strings.Repeat("x", MaxMessage+2*maxHead),
		"are in flight":       strings.Repeat("GET / HTTP/1.1\r\n\r\n", maxInFlight+1),
	} {
		c := NewConn(nil)
		_, err := c.Feed(FromClient, []byte(stream))
		require.ErrorContains(t, err, reason)
		records, err := c.Feed(FromClient, []byte("{}"))
		require.NoError(t, err)
		require.Empty(t, records)
	}
}

func TestSchemaMethod(t *testing.T) {
	schema := testSchema(t)
	for _, name := range []string{"Ask", "R/Ask", "R.Ask", "p.R/Ask", "/p.R/Ask"} {
		m, err := schema.Method(name)
		require.NoError(t, err)
		require.Equal(t, "/p.R/Ask", Path(m))
	}
	_, err := schema.Method("Ping")
	require.ErrorContains(t, err, "ambiguous")
	_, err = schema.Method("sk")
	require.ErrorContains(t, err, "the methods are /p.R/Ask")
}

func TestDescriptorsInBinaries(t *testing.T) {
	self, err := os.Executable()
	require.NoError(t, err)
	schema, err := LoadBinary(self)
	require.NoError(t, err)
	method, err := schema.Method(raftpb.Peer_Deliver_FullMethodName)
	require.NoError(t, err)

	file, err := proto.Marshal(protodesc.ToFileDescriptorProto(method.ParentFile()))
	require.NoError(t, err)
	old := schemaIn([]byte("code" + gzipHeader + "no gzip" + gzipped(t, string(file)) + "data"))
	require.Contains(t, old.Methods(), raftpb.Peer_Deliver_FullMethodName)
}

// FuzzConn checks that no input panics, and that the records do not depend on the sizes of the writes.
func FuzzConn(f *testing.F) {
	schema := testSchema(f)
	for _, e := range exchanges(f) {
		f.Add(e.client, e.server, uint8(0))
	}
	f.Fuzz(func(t *testing.T, client, server string, size uint8) {
		e := exchange{client: client, server: server}
		whole, wholeErr := decode(t, schema, e, 1<<20)
		split, splitErr := decode(t, schema, e, int(size)+1)
		require.Equal(t, wholeErr != nil, splitErr != nil, "%v, %v", wholeErr, splitErr)
		require.Equal(t, whole, split)
	})
}

func FuzzBinary(f *testing.F) {
	method, err := testSchema(f).Method("Ask")
	require.NoError(f, err)
	file, err := proto.Marshal(protodesc.ToFileDescriptorProto(method.ParentFile()))
	require.NoError(f, err)
	f.Add(file)
	f.Fuzz(func(t *testing.T, program []byte) {
		schema := schemaIn(program)
		for _, path := range schema.Methods() {
			_, err := schema.Method(path)
			require.NoError(t, err)
		}
	})
}

func BenchmarkEtcdStream(b *testing.B) {
	c := NewConn(nil)
	_, err := c.Feed(FromClient, []byte("GET /raft/stream/message/1 HTTP/1.1\r\nX-Etcd-Cluster-ID: 1\r\n\r\n"))
	require.NoError(b, err)
	_, err = c.Feed(FromServer, []byte("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"))
	require.NoError(b, err)
	message := sized(8, pb(1, 3, 4, 2, 5, 2, 6, 4, 7, pb(2, 2, 3, 5, 4, "a command"), 8, 4))
	chunk := fmt.Appendf(nil, "%x\r\n%s\r\n", len(message), message)
	for b.Loop() {
		if records, err := c.Feed(FromServer, chunk); err != nil || len(records) != 1 {
			b.Fatal(records, err)
		}
	}
}
