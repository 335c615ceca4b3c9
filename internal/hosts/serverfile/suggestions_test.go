package serverfile

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// stringLiterals returns the string constants in the source of raftsim's internal packages. A sum of them is one.
func stringLiterals(t *testing.T) (all []string) {
	root := os.DirFS("../..")
	require.NoError(t, fs.WalkDir(root, ".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.Contains(path, "test") {
			return err
		}
		src, err := fs.ReadFile(root, path)
		var s scanner.Scanner
		s.Init(token.NewFileSet().AddFile(path, -1, len(src)), src, nil, 0)
		text := ""
		for _, kind, literal := s.Scan(); kind != token.EOF && err == nil; _, kind, literal = s.Scan() {
			if kind == token.STRING {
				literal, err = strconv.Unquote(literal)
				text += literal
			} else if kind != token.ADD && text != "" {
				all, text = append(all, text), ""
			}
		}
		return err
	}))
	return all
}

// The tests of some messages also run the server with the line. This one covers every message.
func TestSuggestedLinesCanBePasted(t *testing.T) {
	var keys []string
	for _, f := range fieldsOf(reflect.TypeFor[File]()) {
		keys = append(keys, f.key)
	}
	const value = `\{[^{}]*(?:\{[^{}]*(?:\{[^{}]*\}[^{}]*)*\}[^{}]*)*\}|\[[^\]]*\]|[\w%-]+`
	suggestion := regexp.MustCompile(`(?:\b(?:set|add|write|assuming|as in|such as|or) ` + "`?|(?:with|; ) ?`" + `)` +
		`((?:` + strings.Join(keys, "|") + `)(?:\.\w+)*: (?:` + value + `))`)
	examples := strings.NewReplacer(
		"client: %s", `client: {"http":{"read":{"value":"v"}}}`, "waive: [%s]", "waive: [promises/transfer]",
		"date: %s", "date: 2030-01-01", "{%s: %q}", `{append_entries: "/a"}`, "{%s:", "{term:", "{...}", "{term: era}",
		"%s", "x", "%d", "3",
	)
	const bare = "name: store\ncommand: [store]\n"
	const full = example + "waive: [monotonic]\ndata: [/data]\nwire: {fields: {entries: e}}\n" +
		"members: {first_start_args: [-j]}\n"
	seen := map[string]bool{}
	for _, message := range stringLiterals(t) {
		for _, match := range suggestion.FindAllStringSubmatch(message, -1) {
			line := examples.Replace(match[1])
			if strings.Contains(message, "x-raftsim, as in") { // nodes is a list only there
				continue
			}
			seen[line] = true
			for _, file := range []string{bare, full} {
				if strings.Contains(line, "{line:") && file == full || strings.Contains(line, `"http"`) && file == bare {
					continue // the message is about a client of that kind
				}
				_, err := Parse("s.yaml", []byte(file+line))
				require.NoError(t, err, message)
			}
		}
	}
	for _, line := range []string{"client: {writes: early}", "wire: {fields: {term: NAME}}", "unsynced: kept"} {
		require.Contains(t, seen, line)
	}
}

func TestLaterWireNoneReplacesTheSettings(t *testing.T) {
	f, err := Parse("s.yaml", []byte(example+"wire: {fields: {entries: e}}\nwire: none"))
	require.NoError(t, err)
	require.True(t, f.Wire.None)
	require.Empty(t, f.Wire.FieldNames())
	_, err = Parse("s.yaml", []byte(example+"wire: none\nwire: {fields: {entries: e}}"))
	require.ErrorContains(t, err, "wire is given twice")
}

func TestRepeatedKeysAreJoined(t *testing.T) {
	f, err := Parse("s.yaml", []byte(example+"client: {unknown: [a]}\nclient: {unknown: [b], http: {read: {value: v}}}"))
	require.NoError(t, err)
	require.Len(t, f.Client.Unknown, 2)
	require.Equal(t, "v", f.Client.HTTP.Read.Value.Text)
	require.Equal(t, 404, f.Client.HTTP.Read.Missing.Code)
}

func TestGuessKeepsTheKeysOfTheFile(t *testing.T) {
	f, err := Parse("s.yaml", []byte(`{name: a, command: [a], client: {line: {address: "a:1", ok: DONE}, unknown: [a]}}`))
	require.NoError(t, err)
	require.False(t, f.Client.Present())
	guessed, err := f.WithClient(`{"line": {"address": "a:2", "write": "SET", "ok": "^"}, "unknown": ["b"]}`)
	require.NoError(t, err)
	require.True(t, guessed.Client.Present())
	require.Equal(t, "a:1 DONE", guessed.Client.Lines.Address.Text+" "+guessed.Client.Lines.OK.String())
	require.Len(t, guessed.Client.Unknown, 2)
	require.Len(t, f.Client.Unknown, 1)
}
