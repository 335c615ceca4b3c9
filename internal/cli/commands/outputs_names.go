package commands

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/campaign/userfile"
)

// generatedFiles chooses the paths of files that raftsim names itself, such as the reports in a directory. The user has
// not named them, so a clash is resolved with another name and not with an error.
type generatedFiles struct {
	// taken lists the paths that this command has written, or will write because a flag names them.
	taken []string
}

// claim returns path, or the first of name.2.ext, name.3.ext and so on that this command does not write otherwise, and
// that is free or replaceable.
func (g *generatedFiles) claim(path string, replaceable func(path string) bool) string {
	ext := filepath.Ext(path)
	for n, candidate := 2, path; ; n++ {
		taken := slices.ContainsFunc(g.taken, func(other string) bool { return samePath(other, candidate) })
		if !taken && (!exists(candidate) || replaceable(candidate)) {
			g.taken = append(g.taken, candidate)
			return candidate
		}
		candidate = fmt.Sprintf("%s.%d%s", strings.TrimSuffix(path, ext), n, ext)
	}
}

// isEarlier returns a function that reports whether a file is an output of a kind.
func isEarlier(kind userfile.Kind) func(string) bool {
	return func(path string) bool { return userfile.KindOf(path) == kind }
}

// SaveAs writes text to path, or to a numbered variant of it if that file exists with other content. It returns the
// path that it used.
func SaveAs(path string, text []byte) (string, error) {
	path = new(generatedFiles).claim(path, func(existing string) bool {
		if !isRegularFile(existing) {
			return false
		}
		old, err := os.ReadFile(existing)
		return err == nil && slices.Equal(old, text)
	})
	if exists(path) {
		return path, nil
	}
	return path, os.WriteFile(path, text, 0o666)
}
