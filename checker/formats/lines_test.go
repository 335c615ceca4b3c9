package formats

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

// staleReads are histories whose last line reads an overwritten value.
var staleReads = map[string]string{
	"text": "0\t:invoke\t:write\t7\n0\t:ok\t:write\t7\n\n1\t:invoke\t:write\t8\n1\t:ok\t:write\t8\n" +
		"0\t:invoke\t:read\tnil\n0\t:ok\t:read\t7\n",
	"edn": "[0 :invoke :write 7]\n[0 :ok :write 7]\n[1 :invoke :write 8]\n[1 :ok :write 8]\n" +
		"[0 :invoke :read nil]\n[0 :ok :read 7]\n",
	"log": "2024-05-01 INFO jepsen.util: 0 :invoke :write 7\n2024-05-01 INFO jepsen.util: 0 :ok :write 7\n" +
		"2024-05-01 INFO jepsen.util: 0 :invoke :read nil\n2024-05-01 INFO jepsen.util: 0 :ok :read 8\n",
	"own": `{"client":1,"key":"x","operation":"put","argument":"a","call":1,"return":2}` + "\n" +
		`{"client":1,"key":"x","operation":"get","result":"b","call":3,"return":4}` + "\n",
}

func outcomeOf(t *testing.T, text string) string {
	t.Helper()
	h, err := Read(strings.NewReader(text))
	require.NoError(t, err, text)
	out := h.Check(1000)
	return h.Format + ": " + out.String()
}

func withNumbers(text, format string, step int) string {
	var b strings.Builder
	n := 1
	for line := range strings.Lines(text) {
		b.WriteString(fmt.Sprintf(format, n) + line)
		n += step
	}
	return b.String()
}

func TestLineNumbersAndLineEndsDoNotMatter(t *testing.T) {
	for name, text := range staleReads {
		want := outcomeOf(t, text)
		variants := []string{
			strings.Replace(text, "\n", "\r", 1), strings.Replace(strings.ReplaceAll(text, "\n", "\r"), "\r", "\r\n", 1),
			strings.Replace(text, "\n", "\n"+byteOrderMark, 1), withNumbers(byteOrderMark+text, "%6d\t", 1),
			strings.ReplaceAll(withNumbers(text, "%d:", 7), "\n", "\r"),
		}
		for _, format := range []string{"%6d\t", "%d:", "%d: ", "%3d ", "%d. ", "%4d | ", "%03d→", "store/history.txt:%d:"} {
			variants = append(variants, withNumbers(text, format, 1))
		}
		for _, variant := range variants {
			require.Equal(t, want, outcomeOf(t, variant), "%s: %q", name, variant)
		}
	}
}

func TestProcessesAreNotLineNumbers(t *testing.T) {
	for _, text := range []string{
		"1\t:invoke\t:write\t7\n2\t:invoke\t:write\t8\n", "1 invoke write 7\n2 invoke read nil\n",
	} {
		h, err := Read(strings.NewReader(text))
		require.NoError(t, err)
		require.Equal(t, "Jepsen text", h.Format)
	}
}

func TestNumberedLinesBeyondTheBuffer(t *testing.T) {
	long := strings.Repeat("1 ", sniffed)
	text := strings.Repeat("0 :invoke :write 1\n0 :ok :write 1\n", 4000) +
		"0 :invoke :write \"" + long + "\"\n0 :ok :write \"" + long + "\"\n0 :invoke :read nil\n0 :ok :read 1\n"
	require.Equal(t, outcomeOf(t, text), outcomeOf(t, withNumbers(text, "%6d\t", 1)))
}

func TestOtherEncodingsAreRefused(t *testing.T) {
	for _, other := range []encoding.Encoding{
		utf32.UTF32(utf32.LittleEndian, utf32.UseBOM), utf32.UTF32(utf32.BigEndian, utf32.UseBOM),
		unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM),
	} {
		for name, text := range staleReads {
			encoded, err := other.NewEncoder().String(text)
			require.NoError(t, err)
			_, err = Read(strings.NewReader(encoded))
			require.ErrorContains(t, err, "save it as UTF-8", "%s in %v", name, other)
		}
	}
}
