package scripted

import (
	"encoding/binary"
	"fmt"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire/framing"
	"raftsim/internal/wire/mapping"
	"raftsim/internal/wire/record"
	"raftsim/raft"
)

// feed decodes a client's bytes in writes of the given size.
func feed(source, data string, size int) (lines []string, err error) {
	d, err := Load("d.star", []byte(source))
	if err != nil {
		return nil, err
	}
	conn := framing.NewConn(nil)
	conn.Offer(NewRun([]*Decoder{d}, nil).Protocols(1, 2, 7000))
	for from := 0; from < len(data) && err == nil; from += size {
		var records []record.Record
		records, err = conn.Feed(framing.FromClient, []byte(data[from:min(from+size, len(data))]))
		for _, r := range records {
			lines = append(lines, fmt.Sprintf("%d..%d %s", r.Start, r.End, r.Body.Format()))
		}
	}
	return lines, err
}

func TestRecordsDoNotDependOnWrites(t *testing.T) {
	const source = `
prefixes = [b"\xff\x01"]
def decode(s):
    numbers = [s.i8(), s.u16be(), s.i16le(), s.u32le(), s.u64be(), s.uvarint(), s.varint()]
    body = reader(s.read(s.u8()))
    text = s.until("\r\n")
    s.state["n"] = s.state.get("n", 0) + 1
    return {"numbers": numbers, "pb": protobuf(body.read(body.remaining())), "json": json(text), "n": 2 * s.state["n"],
            "link": "%s>%s:%d" % (s.sender, s.receiver, s.port), "hex": hex("\n")}
`
	const message = "\xff\x01\x02\xfe\xff\x01\x00\x00\x01\xff\xff\xff\xff\xff\xff\xff\xff\xac\x02\x03" +
		"\x07\x08\x01\x08\x02\x12\x01x" + `{"a":[true]}` + "\r\n"
	const want = `{numbers: [-1, 258, -2, 16777217, -1, 300, -2], pb: {1: [1, 2], 2: ["x"]}, json: {a: [true]}, ` +
		`n: %d, link: "n1>n2:7000", hex: "0a"}`
	for _, size := range []int{1, 5, 100} {
		lines, err := feed(source, message+message, size)
		require.NoError(t, err)
		require.Equal(t, []string{"0..42 " + fmt.Sprintf(want, 2), "42..84 " + fmt.Sprintf(want, 4)}, lines)
	}
	lines, err := feed(source, `{"other":1}`, 100)
	require.NoError(t, err)
	require.Equal(t, []string{"0..11 {other: 1}"}, lines, "other connections keep their protocols")
}

func TestErrorsNameTheLine(t *testing.T) {
	const memory = "d.star:4: more than 64 MiB of memory"
	for body, want := range map[string]string{
		"x = (":                                 "d.star:5:1: got outdent",
		"return nosuch":                         "d.star:4:12: undefined: nosuch",
		"s.u24be()":                             "d.star:4: stream has no .u24be field or method",
		"reader(x).u64le()":                     "d.star:4: cannot read 8 bytes at offset 0: the reader has only 4 left",
		"s.read(1 << 30)":                       "d.star:4: cannot read 1073741824 bytes",
		"protobuf('\\x0f')":                     "d.star:4: protobuf: the bytes are not a protobuf message",
		"fail('bad magic')":                     "d.star:4: fail: bad magic",
		"return 7":                              "d.star:2: decode must return a dict",
		"return {'a': 1 << 64}":                 "d.star:2: a record cannot hold",
		"l = []; l.append(l); return {'a': l}":  "d.star:2: a message is nested too deeply",
		"while x: s.port":                       "d.star:4: more than 5000000 steps",
		"while True: x += x":                    memory,
		"while True: x = x + x":                 memory,
		"x * (1 << 28)":                         memory,
		"[[0] * 4096] * 4096":                   memory,
		"x *= 2":                                "d.star:4:7: a decoder cannot use *=",
		"s.state[len(s.state)] = x * (3 << 20)": "d.star:2: the decoder keeps more than 16 MiB",
		"seen.append(x)":                        "d.star:4: append: cannot append to frozen list",
	} {
		_, err := feed("seen = []\ndef decode(s):\n    x = s.read(4)\n    "+body+"\n", "aaaabbbb", 8)
		require.ErrorContains(t, err, want, body)
	}
	for source, want := range map[string]string{
		"x = 1":                               "d.star: the file must define a function decode(stream)",
		"def decode(s): pass":                 "d.star:1: decode returned without reading a byte",
		"prefixes = 'a'\ndef decode(s): pass": "d.star: prefixes must be a list",
		"load('os', 'x')":                     "d.star:1: load not implemented",
	} {
		_, err := feed(source, "a", 1)
		require.ErrorContains(t, err, want)
	}
}

func FuzzDecoder(f *testing.F) {
	keepsState := regexp.MustCompile("state|connection|cluster|getattr")
	f.Add("def decode(s):\n  return {'a': s.read(s.u8()) * 2 + str([s.uvarint()])}", "\x01a\x05")
	f.Fuzz(func(t *testing.T, source, data string) {
		if whole, err := feed(source, data, len(data)+1); err == nil && !keepsState.MatchString(source) {
			split, err := feed(source, data, 1)
			require.NoError(t, err)
			require.Equal(t, whole, split)
		}
	})
}

func le(numbers ...uint64) (s string) {
	for _, n := range numbers {
		s += string(binary.LittleEndian.AppendUint64(nil, n))
	}
	return s
}

func TestNATS(t *testing.T) {
	decoders, err := Shipped()
	require.NoError(t, err)
	conn, mapper := framing.NewConn(nil), mapping.New(mapping.Options{})
	conn.Offer(NewRun(decoders, nil).Protocols(1, 2, 6222))
	_, err = conn.Feed(framing.FromClient, []byte("CONNECT {}\r\nPING\r\nHMSG $G kv 2 4\r\n\r\nab\r\n"))
	require.NoError(t, err)
	const (
		id       = "AAAAAAAA"
		twoParts = "\x02\x00\x02\x00\x00\x00\x00a\x02\x00\x00\x00\x00b"
		snapshot = "\x02\x00\x01\x00\x00\x00\x06\x01\x00\x00\x00\x02"
	)
	for _, step := range []struct {
		from                 raft.NodeID
		subjects, body, want string
	}{
		{1, "$SYS $NRG.V.g $NRG.R.v", le(2, 1, 5) + id, "RequestVote term 2 last 5:t1"},
		{2, "$SYS $NRG.R.v", le(1) + id + "\x01", "RequestVoteReply term 2 granted"},
		{1, "$NRG.V.g $NRG.R.v", le(3, 1, 5) + id, "RequestVote term 3 last 5:t1"},
		{1, "$NRG.V.g $NRG.R.v", le(4, 1, 5) + id, "RequestVote term 4 last 5:t1"},
		{2, "$NRG.R.v", le(2) + id + "\x03", "RequestVoteReply granted"},
		{1, "$NRG.AE.g $NRG.R.a", id + le(4, 3, 1, 5) + twoParts, "AppendEntries term 4 prev 5:t1 1 entry commit 3"},
		{2, "$NRG.R.a $NRG.CR.c", le(1, 2) + id + "\x00", "AppendEntriesReply rejected"},
		{1, "$NRG.CR.c $NRG.R.a", id + le(4, 3, 1, 4) + snapshot, "InstallSnapshot term 4 last 4"},
		{1, "$NRG.CR.c $NRG.R.a", id + le(1, 2, 1, 4) + twoParts, "AppendEntries term 4 prev 4:t1 1 entry commit 2"},
		{2, "$NRG.R.a", le(1, 5) + id + "\x01", "AppendEntriesReply accepted match 5"},
		{2, "$NRG.R.a", le(4, 6) + id + "\x01", "AppendEntriesReply term 4 accepted match 6"},
		{2, "$NRG.R.a", le(7, 6) + id + "\x00", "AppendEntriesReply term 7 rejected"},
	} {
		data := fmt.Appendf(nil, "RMSG %s %d\r\n%s\r\n", step.subjects, len(step.body), step.body)
		records, err := conn.Feed(framing.Direction(step.from-1), data)
		require.NoError(t, err)
		require.Len(t, records, 1)
		messages, err := mapper.Map(mapping.Link{Conn: 1, From: step.from, To: 3 - step.from}, &records[0])
		require.NoError(t, err)
		require.Len(t, messages, 1, step.want)
		require.Equal(t, step.want, messages[0].String())
		require.Equal(t, "g", messages[0].Group)
	}
	_, err = conn.Feed(framing.FromServer, []byte("INFO {\"compression\":\"s2_fast\"}\r\n"))
	require.ErrorContains(t, err, "the route is compressed")
}

// BenchmarkNATS decodes and maps an append and its reply.
func BenchmarkNATS(b *testing.B) {
	decoders, err := Shipped()
	require.NoError(b, err)
	conn, mapper := framing.NewConn(nil), mapping.Learned{}.NewMapper(mapping.Options{})
	conn.Offer(NewRun(decoders, nil).Protocols(1, 2, 6222))
	_, err = conn.Feed(framing.FromClient, []byte("CONNECT {}\r\n"))
	require.NoError(b, err)
	writes := [2][]byte{
		[]byte("RMSG $SYS $NRG.AE.g $NRG.R.a 48\r\nAAAAAAAA" + le(4, 3, 1, 5) + "\x01\x00\x02\x00\x00\x00\x00a\r\n"),
		[]byte("RMSG $SYS $NRG.R.a 25\r\n" + le(4, 6) + "AAAAAAAA\x01\r\n"),
	}
	b.ReportAllocs()
	for b.Loop() {
		for dir, data := range writes {
			records, err := conn.Feed(framing.Direction(dir), data)
			if err == nil {
				_, err = mapper.Map(mapping.Link{From: raft.NodeID(1 + dir), To: raft.NodeID(2 - dir)}, &records[0])
			}
			if err != nil {
				b.Fatal(err)
			}
		}
	}
}
