package source

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"golang.org/x/mod/module"
)

// raftPackage matches a directory that implements Raft. Its module may have any name, as etcd's had.
var raftPackage = regexp.MustCompile(`/(\w+-)?(raft|dragonboat)(@[^/]+)?/`)

// dependencyPath returns the part of a dependency's file that starts with its module, however the program was built.
func dependencyPath(file string) string {
	for _, parent := range []string{"/vendor/", "/pkg/mod/", "/src/"} {
		if i := strings.LastIndex(file, parent); i >= 0 {
			return file[i+len(parent):]
		}
	}
	return file
}

// isRaftLibrary reports whether a file that is not the user's belongs to a Raft library.
func isRaftLibrary(file string) bool {
	return strings.HasSuffix(file, ".go") && !isGenerated(file) && raftPackage.MatchString(dependencyPath(file))
}

// dependencyPlaces returns the paths at which this machine may have a Go dependency's file: in a vendor directory at or
// above one of some directories, or in the module cache.
func dependencyPlaces(file string, dirs []string) (places []string) {
	name, versioned, _ := strings.Cut(dependencyPath(file), "@")
	version, rest, _ := strings.Cut(versioned, "/")
	if plain, err := module.UnescapePath(name); err == nil {
		name = plain
	}
	for _, dir := range dirs {
		dir, err := filepath.Abs(dir)
		for ; err == nil && filepath.Dir(dir) != dir; dir = filepath.Dir(dir) {
			places = append(places, filepath.Join(dir, "vendor", name, rest))
		}
	}
	if escaped, err := module.EscapePath(name); err == nil && version != "" {
		gopath := append(filepath.SplitList(os.Getenv("GOPATH")), filepath.Join(os.Getenv("HOME"), "go"))
		cache := cmp.Or(os.Getenv("GOMODCACHE"), filepath.Join(gopath[0], "pkg", "mod"))
		places = append(places, filepath.Join(cache, escaped+"@"+version, rest))
	}
	return places
}
