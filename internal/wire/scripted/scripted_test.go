package scripted

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire/framing"
	"raftsim/internal/wire/record"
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
		"while x: s.port":                       "d.star:4: more than 25000000 steps",
		"while True: x += x":                    memory,
		"while True: x = x + x":                 memory,
		"x * (1 << 28)":                         memory,
		"[[0] * 4096] * 4096":                   memory,
		"s.unpack('QQ')":                        "d.star:4: unpack: the format \"QQ\" must be < or >",
		"s.unpack('<2')":                        "d.star:4: unpack: the format",
		"s.unpack('<99999999999999999999Q')":    "d.star:4: cannot read",
		"x -= 2":                                "d.star:4: unknown binary op: string - int",
		`x = "\xae"`:                            `:4:9: non-ASCII hex escape \xae; put b before the string, as in b"\xae"`,
		"inflate(x)":                            "d.star:4: inflate: invalid raw deflate data",
		"reader('[1').json()":                   "d.star:4: the reader has no complete JSON value after offset 0",
		"s.json()":                              "d.star:4: json: invalid JSON",
		"s.state[len(s.state)] = x * (3 << 20)": "d.star:2: the decoder keeps more than 16 MiB",
		"seen.append(x)":                        "d.star:4: append: cannot append to frozen list",
	} {
		_, err := feed("seen = []\ndef decode(s):\n    x = s.read(4)\n    "+body+"\n", "aaaabbbb", 8)
		require.ErrorContains(t, err, want, body)
	}
	for source, want := range map[string]string{
		"x = 1":                                      "d.star: the file must define a function decode(stream)",
		"def decode(s): pass":                        "d.star:1: decode returned without reading a byte",
		"prefixes = 'a'\ndef decode(s): pass":        "d.star: prefixes must be a list",
		"exact = 1\ndef decode(s): pass":             "d.star: exact must be True or False",
		"detect = 1\ndef decode(s): pass":            "d.star: detect must be a function",
		"def decode(s): pass\ndef detect(s): 1 // 0": "d.star:2: floored division by zero",
		"load('os', 'x')":                            "d.star:1: load not implemented",
	} {
		_, err := feed(source, "a", 1)
		require.ErrorContains(t, err, want)
	}
}

func TestUnpackAndBytesLiterals(t *testing.T) {
	const source = `
def decode(s):
    return {"magic": s.read(1) == b"\xae", "little": s.unpack("<2hx2sI"), "big": s.unpack(">bHq")}
`
	const message = "\xae\xfe\xff\x01\x00?ab\x01\x00\x00\x80" + "\xff\x80\x01\xff\xff\xff\xff\xff\xff\xff\xfd"
	for _, size := range []int{1, 100} {
		lines, err := feed(source, message, size)
		require.NoError(t, err)
		require.Equal(t, []string{`0..23 {magic: true, little: [-2, 1, "ab", 2147483649], big: [-1, 32769, -3]}`}, lines)
	}
}

func TestDetectLeavesOtherConnections(t *testing.T) {
	const source = `
def detect(s): return s.read(2) == "{{"
def decode(s): return {"got": s.read(3)}
`
	for data, want := range map[string]string{"{{x": `0..3 {got: "{{x"}`, `{"a":1}`: "0..7 {a: 1}"} {
		lines, err := feed(source, data, 1)
		require.NoError(t, err)
		require.Equal(t, []string{want}, lines)
	}
	_, err := feed(source, strings.Repeat("\xf0", 99), 99)
	require.ErrorContains(t, err, "which the prefixes or the detect function of d.star rule out")
}

func TestWaitingNamesTheRead(t *testing.T) {
	d, err := Load("d.star", []byte("def decode(s):\n    s.read(s.u16be())\n"))
	require.NoError(t, err)
	conn := framing.NewConn(nil)
	conn.Offer(NewRun([]*Decoder{d}, nil).Protocols(1, 2, 7000))
	_, err = conn.Feed(framing.FromClient, []byte("\x01\x00a"))
	require.NoError(t, err)
	require.Equal(t, "d.star:2: waiting: the call needs at least 258 bytes, and 3 have arrived",
		conn.Waiting(framing.FromClient))
	_, err = conn.Feed(framing.FromClient, make([]byte, 255))
	require.NoError(t, err)
	require.Empty(t, conn.Waiting(framing.FromClient))
}

func FuzzDecoder(f *testing.F) {
	keepsState := regexp.MustCompile("state|connection|cluster|getattr")
	f.Add("def decode(s):\n  return {'a': s.read(s.u8()) * 2 + str([s.uvarint()])}", "\x01a\x05")
	f.Add("def decode(s):\n  return {'a': s.unpack('<' + s.until(';'))}", "2Hx1s;abcdef")
	f.Fuzz(func(t *testing.T, source, data string) {
		if whole, err := feed(source, data, len(data)+1); err == nil && !keepsState.MatchString(source) {
			split, err := feed(source, data, 1)
			require.NoError(t, err)
			require.Equal(t, whole, split)
		}
	})
}
