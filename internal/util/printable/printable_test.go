package printable_test

import (
	"encoding/json"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/printable"
)

func TestWhatDoesNotPrintIsWrittenOut(t *testing.T) {
	for text, want := range map[string]string{
		"":                          "",
		"blue\n\tBücher …":          "blue\n\tBücher …",
		"a\x1b[2Jb":                 `a\x1b[2Jb`,
		"a\rb\x00\x07\x7f":          `a\rb\x00\a\x7f`,
		"\u009b31m":                 `\u009b31m`,
		"txt.\u202egnp":             `txt.\u202egnp`,
		"\xff\xd8 and \ufffd, fine": `\xff\xd8 and ` + "\ufffd, fine",
	} {
		require.Equal(t, want, printable.Text(text))
	}
}

func TestALineStaysOne(t *testing.T) {
	require.Equal(t, `a\nb\r\n`, printable.Line("a\nb\r\n"))
}

func TestWhatDoesNotPrintIsWrittenOutInJSON(t *testing.T) {
	for _, text := range []string{"blue\n\tBücher", "a\x7f\u009b31m\u2028", "txt.\u202egnp", "\U000e0001 is a tag"} {
		written, err := json.Marshal(text)
		require.NoError(t, err)
		shown := printable.JSON(written)
		require.Equal(t, string(shown), printable.Text(string(shown)), "all of it prints")
		var back string
		require.NoError(t, json.Unmarshal(shown, &back))
		require.Equal(t, text, back)
	}
}

func FuzzText(f *testing.F) {
	f.Add("a\x1b\xff\u202e\u2028\n")
	f.Fuzz(func(t *testing.T, text string) {
		shown := printable.Text(text)
		require.Equal(t, shown, printable.Text(shown), "all of it prints")
		require.True(t, utf8.ValidString(shown))
	})
}
