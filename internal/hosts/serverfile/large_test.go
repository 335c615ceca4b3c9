package serverfile

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
)

// numbered repeats a format with the numbers from 0 to count-1.
func numbered(format string, count int) string {
	var b strings.Builder
	for i := range count {
		fmt.Fprintf(&b, format, i)
	}
	return b.String()
}

func TestManyRepeatedMappingsAreJoined(t *testing.T) {
	const count = 5000
	f, err := Parse("s.yaml", []byte(example+numbered("env: {K%[1]d: v}\nclient: {unknown: [e%[1]d]}\n", count)))
	require.NoError(t, err)
	require.Len(t, f.Env, count)
	require.Len(t, f.Client.Unknown, count)
	require.Equal(t, fmt.Sprint("e", count-1), f.Client.Unknown[count-1].Pattern.String())
}

func TestProgramsAreLimited(t *testing.T) {
	atLimit := example + "services:\n" + numbered("  s%d: {command: [a]}\n", maxPrograms-2) +
		"hosts: {h: {command: [a], processes: {p: {command: [a]}}}}\n"
	_, err := Parse("s.yaml", []byte(atLimit))
	require.NoError(t, err)
	_, err = Parse("s.yaml", []byte(atLimit+"processes: {q: {command: [a]}, r: {command: [a]}}"))
	require.ErrorContains(t, err, "s.yaml:1010:13: the file has more than 1000 hosts, services and processes")
	require.Len(t, err, 1)
}

func TestErrorsAreLimited(t *testing.T) {
	for count, last := range map[int]string{maxErrors: "name is given twice", 500: "400 more errors are not shown"} {
		_, err := Parse("s.yaml", []byte(example+numbered("name: a%d\n", count)))
		var errs script.Errors
		require.ErrorAs(t, err, &errs)
		require.Len(t, errs, min(count, maxErrors+1))
		require.Equal(t, last, errs[len(errs)-1].What)
	}
}

func BenchmarkParseRepeatedMappings(b *testing.B) {
	text := []byte(example + numbered("env: {K%d: v}\n", 100_000))
	for b.Loop() {
		_, err := Parse("s.yaml", text)
		require.NoError(b, err)
	}
}

func TestVariablesAndFilesAreLimited(t *testing.T) {
	atLimit := "name: s\ncommand: [a]\npeer: \"{ip}:1\"\nenv:\n" + numbered("  V%d: a\n", maxSettings-1) +
		"files:\n  - {path: /a, text: a}\n"
	_, err := Parse("s.yaml", []byte(atLimit))
	require.NoError(t, err)
	_, err = Parse("s.yaml", []byte(atLimit+"  - {path: /b, text: b}\n"))
	require.ErrorContains(t, err, "the file has more than 10000 variables and generated files")
	require.Len(t, err, 1)
}
