package container

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// mount shows a path of the host in the container, read-only.
type mount struct{ source, target string }

// reserved lists the directories that the container keeps for itself. The last two have Docker's socket.
var reserved = []string{"/proc", "/sys", "/dev", binDir, cacheDir, tempDir, "/run", "/var/run"}

func workingDir() (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(dir)
}

// mountsOf returns the mounts with which a job finds its files, and those that they may refer to.
func mountsOf(p paths, job Job) ([]mount, error) {
	for _, name := range slices.Concat([]string{p.dir}, job.Outputs, existing(job.Inputs)) {
		if !p.mappable(name) {
			return nil, fmt.Errorf(`cannot mount %s in the container; use a full path on a local drive`, name)
		}
	}
	sources := slices.Concat([]string{projectOf(p.dir)}, job.Mounts, job.Outputs)
	for _, name := range existing(job.Inputs) {
		if !mountable(name) || within(p.absolute(name), "/dev") {
			return nil, fmt.Errorf("the container cannot read %s, which is no regular file; save it to one", name)
		}
		sources = append(sources, name)
		if info, err := os.Stat(name); err == nil && !info.IsDir() {
			sources = append(sources, filepath.Dir(name))
		}
	}
	var mounts []mount
	for _, name := range slices.DeleteFunc(sources, func(name string) bool { return !mountable(name) }) {
		if !filepath.IsAbs(name) && !strings.HasPrefix(p.inside(name), "/") {
			name = filepath.Join(p.dir, name)
		}
		real, err := filepath.EvalSymlinks(name)
		if err != nil {
			return nil, err
		}
		// If a mounted directory has the symbolic link, only the second mount remains.
		mounts = append(mounts, mount{real, p.absolute(name)}, mount{real, p.absolute(real)})
	}
	return outermost(mounts), nil
}

func existing(names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !exists(name) })
}

// mountable excludes sockets and devices.
func mountable(name string) bool {
	info, err := os.Stat(name)
	return err == nil && (info.IsDir() || info.Mode().IsRegular())
}

// outermost removes the mounts that others contain, and those that the container cannot have.
func outermost(mounts []mount) (kept []mount) {
	slices.SortFunc(mounts, func(a, b mount) int { return cmp.Compare(a.target, b.target) })
	for _, m := range mounts {
		taken := m.target == "/" || slices.ContainsFunc(reserved, func(dir string) bool { return within(m.target, dir) })
		if !taken && !slices.ContainsFunc(kept, func(outer mount) bool { return within(m.target, outer.target) }) {
			kept = append(kept, m)
		}
	}
	return kept
}

func within(name, dir string) bool { return strings.HasPrefix(name+"/", dir+"/") }

// projectOf returns the repository that contains dir, or else its Go module, or else dir itself.
func projectOf(dir string) string {
	for _, marker := range []string{".git", "go.mod"} {
		for d := dir; d != filepath.Dir(d); d = filepath.Dir(d) {
			if exists(filepath.Join(d, marker)) {
				return d
			}
		}
	}
	return dir
}
