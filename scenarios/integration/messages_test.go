package integration_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

func TestBurstsOfACaseNeedNoAnswer(t *testing.T) {
	const text = `
duration: 2s
clients: {count: 1, rate: 20/s}
timeline: [{at: 0s, pause: all}, {at: 1s, burst: 5}]
`
	for name, reported := range map[string]bool{"x\norigin: cases/log-inconsistency": false, "other": true} {
		f, err := scenarios.Parse("x.yaml", []byte("name: "+name+text))
		require.NoError(t, err)
		r := f.Run(1, scenarios.Options{})
		require.Equal(t, reported, strings.Contains(strings.Join(r.NotExercised, "\n"), noeffect.Unanswered), name)
		require.Equal(t, !reported, r.Missed != nil, "a case without an effect is still reported")
	}
}

func TestLoadNamesTheFlagForAnotherKindOfFile(t *testing.T) {
	for text, want := range map[string]string{
		"services:\n  a: {image: x}\n":                           "pass it to --compose",
		"\ufeffservices:\r\n  a: &a {image: x}\r\n  b: *a\r\n":   "pass it to --compose",
		"name: shop\ninclude: [other.yaml]\n":                    "pass it to --compose",
		"name: x\ncommand: [x]\nservices: {p: {command: [p]}}\n": "pass it to --server",
		"name: x\nduration: 1s\nservices: {}\n":                  "unknown key",
	} {
		path := filepath.Join(t.TempDir(), "x.yaml")
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		_, err := scenarios.Load(path)
		var all script.Errors
		require.ErrorAs(t, err, &all, text)
		require.Len(t, all, 1, text)
		require.ErrorContains(t, err, want, text)
	}
}
