package scripted

import (
	"bytes"
	"compress/flate"
	"compress/gzip"
	"compress/zlib"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire/framing"
)

// withBody returns a decoder whose fourth line is the body. x is a string of 4 bytes, and big one of 8 MB.
func withBody(body string) string {
	return "def decode(s):\n    x = s.read(4)\n    big, l, d = x * 2000000, [], {}\n    " + body + "\n"
}

func TestCostlyOperationsAreBounded(t *testing.T) {
	const memory, time, integer = "more than 64 MiB of memory", "more than 512 MiB compared", "an integer has more than"
	const forever = "for _ in range(1 << 40): "
	for body, want := range map[string]string{
		forever + "l.append(big[::-1])":                       memory,
		forever + "l.append(big.upper())":                     memory,
		forever + "l.append(getattr(big, 'upper')())":         memory,
		forever + "l.append({})":                              memory,
		forever + "l += [x]; l.append(l[:])":                  memory,
		forever + "d[0] = big; d[0] += x":                     memory,
		forever + "d[0] = big; d[0] %= ()":                    memory,
		forever + "l.append(json('[' + '{},' * 999 + '{}]'))": memory,
		"big.split('a')":                                      memory,
		"big.replace('a', big)":                               memory,
		"f = big.join; f([x] * 99)":                           memory,
		"('{0}' * 99).format(big)":                            memory,
		"('%(a)s' * 99) % {'a': big}":                         memory,
		"x *= 1 << 30":                                        memory,
		"l += range(1 << 40)":                                 memory,
		"print(*range(1 << 40))":                              memory,
		"sorted(iterable = range(1 << 40))":                   memory,
		"fail([big for _ in range(9)])":                       memory,
		"max(range(1 << 40))":                                 time,
		"l = [big]; [1 for _ in range(999) if x in l]":        time,
		forever + "'b' in big":                                time,
		forever + "big.find('b')":                             time,
		forever + "big == big":                                time,
		forever + "d[big] = 1":                                time,
		forever + "d.get(big)":                                time,
		forever + "x = (x, x, big); {x: 1}":                   time,
		forever + "d[0] = d.get(0, 1) << 8 | 1":               "",
		forever + "d[0] = d.get(0, 3) * d.get(0, 3)":          integer,
		"int('9' * 999999)":                                   integer,
	} {
		_, err := feed(withBody(body), "aaaa", 4)
		require.ErrorContains(t, err, "d.star:4: ", body)
		require.ErrorContains(t, err, want, body)
	}
	_, err := feed(withBody("return {'a': [big for _ in range(99)]}"), "aaaa", 4)
	require.ErrorContains(t, err, "d.star:1: "+memory, "the mapper would hash each use")
}

func TestLinearDecodersStayWithinTheBudget(t *testing.T) {
	const lines = "text = (x * 25 + '\\n') * 20000\n    "
	for _, body := range []string{
		"c, l = 0, list(range(256))\n    for b in range(260000): c = l[(c ^ b) & 255] ^ (c >> 8)", // a checksum
		lines + "while text: text = text[101:]",
		lines + "while text: text = text.partition('\\n')[2]",
		lines + "at = 0\n    while at < len(text): at = text.find('\\n', at) + 1",
		"for _ in range(9999): big.startswith(x); big.strip(); len(big); big == x; d.setdefault(x, big)",
	} {
		_, err := feed(withBody(body), "aaaa", 4)
		require.NoError(t, err, body)
	}
}

func TestMeteringKeepsTheLanguage(t *testing.T) {
	lines, err := feed(`
def decode(s):
    s.u8()
    l, d, calls, n = [1], {"a": 1}, [], [7]
    same_l, same_d = l, d
    l += (2,)
    d |= {"b": 2}
    n[calls.append(1) or 0] *= 3
    n[0] -= 1
    t = "%d-%s"
    t %= (1, "x")
    compared = [n < l, n != l, 2 in l, "c" not in d, -n[0], type(max)]
    return {"r": [same_l, same_d, calls, n, t, compared, sorted(["bb", "a"], key = len), max(*l)]}
`, "x", 1)
	require.NoError(t, err)
	require.Equal(t, []string{`0..1 {r: [[1, 2], {a: 1, b: 2}, [1], [20], "1-x", ` +
		`[false, true, true, true, -20, "builtin_function_or_method"], ["a", "bb"], 2]}`}, lines)
}

func TestInterrupt(t *testing.T) {
	for _, body := range []string{"while True: s.port", "while True: 'b' in big"} {
		d, err := Load("d.star", []byte(withBody(body)))
		require.NoError(t, err)
		run, conn, polls := NewRun([]*Decoder{d}, nil), framing.NewConn(nil), 0
		run.InterruptWhen(func() bool {
			polls++
			return polls > 2
		})
		conn.Offer(run.Protocols(1, 2, 7000))
		_, err = conn.Feed(framing.FromClient, []byte("aaaa"))
		require.EqualError(t, err, "d.star:4: interrupted", body)
	}
}

func TestByteOrderMarks(t *testing.T) {
	const source = "def decode(s): return {'a': s.u8()}\r\n"
	utf16 := "\xff\xfe" + strings.Join(strings.Split(source, ""), "\x00") + "\x00"
	for _, saved := range []string{"\ufeff" + source, utf16} {
		lines, err := feed(saved, "\x07", 1)
		require.NoError(t, err)
		require.Equal(t, []string{"0..1 {a: 7}"}, lines)
	}
}

func compress(t testing.TB, format, text string) string {
	var out bytes.Buffer
	var w io.WriteCloser = gzip.NewWriter(&out)
	var err error
	switch format {
	case "zlib":
		w, err = zlib.NewWriterLevel(&out, 3)
	case "raw":
		w, err = flate.NewWriter(&out, 3)
	}
	require.NoError(t, err)
	_, err = io.WriteString(w, text)
	require.NoError(t, err)
	require.NoError(t, w.Close())
	return out.String()
}

func TestInflate(t *testing.T) {
	const source = "def decode(s): return {'a': inflate(s.read(s.u32le()))}"
	framed := func(data string) string { return le32(len(data)) + data }
	for _, format := range []string{"gzip", "zlib", "raw"} {
		data := compress(t, format, "hello hello")
		lines, err := feed(source, framed(data), 5)
		require.NoError(t, err, format)
		require.Equal(t, []string{fmt.Sprintf(`0..%d {a: "hello hello"}`, 4+len(data))}, lines)
		_, err = feed(source, framed(data[:len(data)-3]), 5)
		require.ErrorContains(t, err, "d.star:1: inflate: invalid", format)
	}
	_, err := feed(source, framed(compress(t, "zlib", strings.Repeat("a", framing.MaxMessage+1))), 1<<20)
	require.ErrorContains(t, err, "d.star:1: inflate: a message is larger than 16 MiB")
}

const jsonValues = `{"a":"}\"{"}[1] "x" 12` + "\ntrue 3"

func TestJSONFromStream(t *testing.T) {
	for _, size := range []int{1, 100} {
		lines, err := feed("def decode(s): return {'v': s.json()}", jsonValues, size)
		require.NoError(t, err)
		require.Equal(t, []string{
			`0..12 {v: {a: "}\"{"}}`, "12..15 {v: [1]}", `15..19 {v: "x"}`, "19..22 {v: 12}", "22..27 {v: true}",
		}, lines, "the last number may go on")
	}
	lines, err := feed("def decode(s): return {'v': reader(s.read(2)).json()}", "12", 1)
	require.NoError(t, err)
	require.Equal(t, []string{"0..2 {v: 12}"}, lines)
}

func FuzzJSONFromStream(f *testing.F) {
	f.Add(jsonValues)
	f.Fuzz(func(t *testing.T, data string) {
		const source = "def decode(s): return {'v': s.json()}"
		if whole, err := feed(source, data, len(data)+1); err == nil {
			split, err := feed(source, data, 1)
			require.NoError(t, err)
			require.Equal(t, whole, split)
		}
	})
}

func TestNoWarningWithLimitedAddressSpace(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Log("only Linux enforces ulimit -v")
		return
	}
	const script = `ulimit -v 4000000; exec "$0" -test.run=TestByteOrderMarks`
	out, err := exec.CommandContext(t.Context(), "sh", "-c", script, os.Args[0]).CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.NotContains(t, string(out), "Starlark")
}
