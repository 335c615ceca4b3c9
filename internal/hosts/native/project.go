package native

import (
	"os"
	"path"
	"path/filepath"
	"slices"
)

// projectDir is the guest's path of a command's project, so that a seed does not depend on where it is checked out.
const projectDir = "/raftsim-project"

// project is the real directory that appears at projectDir, or "" if there is none.
type project string

// findProject returns the repository that contains dir, or else its Go module, or else dir itself.
func findProject(dir string) project {
	// The guest has its own versions of these directories.
	special := func(d string) bool { return d == filepath.Dir(d) || slices.Contains([]string{"/tmp", "/var/tmp"}, d) }
	if special(dir) {
		return ""
	}
	for _, marker := range []string{".git", "go.mod"} {
		for d := dir; !special(d); d = filepath.Dir(d) {
			if _, err := os.Stat(filepath.Join(d, marker)); err == nil {
				return project(d)
			}
		}
	}
	return project(dir)
}

func (p project) guestPath(file string) string {
	if rel, err := filepath.Rel(string(p), file); p != "" && err == nil && filepath.IsLocal(rel) {
		return path.Join(projectDir, filepath.ToSlash(rel))
	}
	return file
}
