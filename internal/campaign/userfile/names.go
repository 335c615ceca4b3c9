package userfile

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Names chooses the paths of files that raftsim names itself, such as the reports in a directory. The user has
// not named them, so a clash is resolved with another name and not with an error.
type Names struct {
	// Taken lists the paths that this command has written, or will write because a flag names them.
	Taken []string
}

// Claim returns path or a numbered variant of it. It replaces only an earlier output of the same kind.
func (g *Names) Claim(path string, kind Kind) string {
	return g.claim(path, func(existing string) bool { return KindOf(existing) == kind })
}

// claim returns path, or the first of name.2.ext, name.3.ext and so on that this command does not write otherwise, and
// that is free or replaceable.
func (g *Names) claim(path string, replaceable func(path string) bool) string {
	ext := filepath.Ext(path)
	for n, candidate := 2, path; ; n++ {
		taken := slices.ContainsFunc(g.Taken, func(other string) bool { return SamePath(other, candidate) })
		if !taken && (!Exists(candidate) || replaceable(candidate)) {
			g.Taken = append(g.Taken, candidate)
			return candidate
		}
		candidate = fmt.Sprintf("%s.%d%s", strings.TrimSuffix(path, ext), n, ext)
	}
}

// SaveAs writes text to path, or to a numbered variant of it if that file exists with other content. It returns the
// path that it used.
func SaveAs(path string, text []byte) (string, error) {
	path = new(Names).claim(path, func(existing string) bool {
		if !IsRegular(existing) {
			return false
		}
		old, err := os.ReadFile(existing)
		return err == nil && slices.Equal(old, text)
	})
	if Exists(path) {
		return path, nil
	}
	return path, os.WriteFile(path, text, 0o666)
}
