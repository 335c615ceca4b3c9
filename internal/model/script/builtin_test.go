package script

import (
	"os"
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// BuiltInFiles returns the paths of the built-in scenarios that match a pattern. It reads the list of embedded files,
// because the directory may also hold a user's files, and package scenarios imports this one.
func BuiltInFiles(tb testing.TB, patterns ...string) (paths []string) {
	tb.Helper()
	const dir = "../../../scenarios/"
	source, err := os.ReadFile(dir + "builtin.go")
	require.NoError(tb, err)
	for line := range strings.Lines(string(source)) {
		name, embedded := strings.CutPrefix(strings.TrimSpace(line), "//go:embed ")
		for _, pattern := range patterns {
			matches, err := path.Match(pattern, name)
			require.NoError(tb, err)
			if embedded && matches {
				paths = append(paths, dir+name)
			}
		}
	}
	require.NotEmpty(tb, paths)
	return paths
}
