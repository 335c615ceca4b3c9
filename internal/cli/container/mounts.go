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

// maxLinks bounds the symbolic links that are followed in one path, as Linux does.
const maxLinks = 40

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
	for _, name := range append(existing(job.Inputs), p.dir) {
		hidden := func(alias string) bool {
			return within(alias, "/run") || within(alias, "/var/run") || within(alias, "/dev/shm")
		}
		if slices.ContainsFunc(p.aliases(name), hidden) {
			return nil, fmt.Errorf("the container cannot read %s, because it has its own /run and /dev; move it", name)
		}
	}
	sources := slices.Concat([]string{projectOf(p.dir)}, job.Mounts)
	for _, name := range existing(job.Inputs) {
		if !mountable(name) || isStream(name) {
			return nil, fmt.Errorf("the container cannot read %s, which is no regular file; save it to one", name)
		}
		sources = append(sources, name)
		if info, err := os.Stat(name); err == nil && !info.IsDir() {
			sources = append(sources, filepath.Dir(name))
		}
	}
	var mounts []mount
	for _, name := range slices.DeleteFunc(sources, func(name string) bool { return !mountable(name) }) {
		real, err := filepath.EvalSymlinks(name)
		if err != nil {
			return nil, err
		}
		// A symbolic link in a mounted directory stays one, so the file must also be where the link leads.
		for _, alias := range append(p.aliases(name), real) {
			mounts = append(mounts, mount{filepath.Clean(p.onHost(real)), p.absolute(alias)})
		}
	}
	return outermost(mounts), nil
}

// aliases returns the host's absolute path for a name, followed by the path after each symbolic link in it is replaced.
// The file need not exist.
func (p paths) aliases(name string) []string {
	names := []string{p.onHost(name)}
	for range maxLinks {
		next, found := p.followLink(names[len(names)-1])
		if !found {
			break
		}
		names = append(names, next)
	}
	return names
}

// followLink replaces the first symbolic link in an absolute path. It keeps "..", whose meaning depends on later links.
func (p paths) followLink(name string) (string, bool) {
	for end := len(filepath.VolumeName(name)) + 1; end <= len(name); end++ {
		if end < len(name) && !os.IsPathSeparator(name[end]) {
			continue
		}
		if target, err := os.Readlink(name[:end]); err == nil {
			return paths{p.windows, filepath.Dir(name[:end])}.onHost(target) + name[end:], true
		}
	}
	return "", false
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
	slices.SortStableFunc(mounts, func(a, b mount) int { return cmp.Compare(a.target, b.target) })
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
