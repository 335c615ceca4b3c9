package yamlfile

import (
	"encoding/binary"
	"strings"
	"testing"
	"unicode"
	"unicode/utf16"

	"github.com/stretchr/testify/require"
)

var plain = Format{Name: "sample"}

const byteOrderMark = "\ufeff"

func utf16Of(order binary.AppendByteOrder, text string) string {
	var out []byte
	for _, unit := range utf16.Encode([]rune(byteOrderMark + text)) {
		out = order.AppendUint16(out, unit)
	}
	return string(out)
}

func TestEncodings(t *testing.T) {
	const text = "a: é😀\nb: 2\n"
	crlf := strings.ReplaceAll(text, "\n", "\r\n")
	for _, src := range []string{
		text, crlf, byteOrderMark + crlf, strings.ReplaceAll(text, "\n", "\r"),
		utf16Of(binary.LittleEndian, crlf), utf16Of(binary.BigEndian, text),
	} {
		file, err := plain.Parse([]byte(src))
		require.Nil(t, err, "%q", src)
		require.Equal(t, []string{"a: é😀", "b: 2", ""}, file.Lines)
		require.Equal(t, "é😀", file.Root.Content[1].Value)
		require.Equal(t, 2, file.Root.Content[2].Line)
	}
}

func TestErrors(t *testing.T) {
	for src, want := range map[string]string{
		strings.Repeat("#", MaxSize+1):  "1:1: the file is larger than 4 MiB; expected a sample in YAML",
		strings.Repeat("[", 10001):      "exceeded max depth of 10000",
		"a: 1\nb: é\x00":                "2:5: control character 0x00; a sample is a text file",
		"a: caf\xe9":                    "1:7: byte 0xe9 is not UTF-8; a sample is a text file",
		"a: 1\n---\nb: 2":               "2:1: a second document starts here; a sample is one YAML document",
		"a:\n\tb: 1":                    "2:1: YAML: a tab; indent with spaces",
		"```yaml\na: 1\n":               "1:1: YAML: a Markdown code fence",
		"a: 1\nb\nc: 2\n":               `2:1: YAML: a key without ":" after it`,
		"a: b: c":                       `1:5: YAML: unexpected ":"`,
		"a: 'x\nb: 2\n":                 "1:4: YAML: found unexpected end of stream while scanning a quoted scalar",
		"a: x\u00a0y\nb:\u00a01\nc: 2":  "2:3: YAML: a no-break space",
		"a: x\u00a0y\nb: c: d\n":        `2:5: YAML: unexpected ":"`, // the space is not the cause
		"a:\u00a01\nb: 2\nc: 3\nd: e: ": "1:3: YAML: a no-break space",
	} {
		file, err := plain.Parse([]byte(src))
		require.NotNil(t, err, want)
		require.Contains(t, err.Error(), want)
		require.Nil(t, file.Root)
	}
}

func TestFormats(t *testing.T) {
	for _, c := range []struct {
		format  Format
		src     string
		refused bool
	}{
		{Format{Stream: true}, "a: 1\n---\nb: 2", false},
		{plain, "a: \u0090\u2028", false},
		{Format{Refuses: unicode.IsControl}, "a:\tx", false},
		{Format{Refuses: unicode.IsControl}, "a: \u0090", true},
		{plain, "a:\n\u00a0 b: 1", false},
		{Format{Spaces: NotAsIndentation}, "a:\n\u00a0 b: 1", true},
		{Format{Spaces: NotAsIndentation}, "a: \u00a0b", false},
		{Format{Spaces: NotAsSeparator}, "a: \u00a0b", true},
		{Format{Spaces: NotAsSeparator}, "a: |\n  see:\u00a0b", false},
	} {
		_, err := c.format.Parse([]byte(c.src))
		require.Equal(t, c.refused, err != nil, "%q: %v", c.src, err)
	}
}

func TestPanicOfTheLibraryIsAnError(t *testing.T) {
	_, err := next(nil)
	require.ErrorContains(t, plain.explain(File{}, err), "1:1: YAML: the parser failed")
}

func FuzzParse(f *testing.F) {
	for _, src := range []string{"", "a: [1, {b: 2}]\n", "a:\u00a01\nb: 2", "\xff\xfea\x00", "a: 'x\r\n\t---\n"} {
		f.Add([]byte(src))
	}
	f.Fuzz(func(t *testing.T, src []byte) {
		file, err := Format{Spaces: NotAsSeparator}.Parse(src)
		if err != nil {
			require.Nil(t, file.Root)
			require.Positive(t, err.Line)
			require.Positive(t, err.Column)
		}
	})
}
