package console

import (
	"runtime/debug"
	"strings"
	"sync"

	"raftsim/internal/util/buildsum"
	"raftsim/internal/util/clihelp"
)

// Source names the program so that another one has another name: by its version where that is of a release or of a
// revision as
// it was committed. Otherwise, as in a worktree, with `go run` or with changes, it is the version and a sum of the executable, which
// is the same for whoever has the same file.
var Source = sync.OnceValue(func() string {
	name := clihelp.Version()
	if info, ok := debug.ReadBuildInfo(); ok && tells(info) {
		return name
	}
	if sum := buildsum.Executable(); sum != "" {
		name += " " + sum
	}
	return name
})

// tells reports whether the version of a build identifies all of its source.
func tells(info *debug.BuildInfo) bool {
	for _, dep := range info.Deps {
		// A directory that replaces a module, such as the Raft under test, may lie outside the repository.
		if r := dep.Replace; r != nil && (r.Version == "" || r.Version == "(devel)") {
			return false
		}
	}
	revision := false
	for _, kv := range info.Settings {
		switch {
		case kv.Key == "vcs.revision":
			revision = kv.Value != ""
		case kv.Key == "vcs.modified" && kv.Value == "true":
			return false
		}
	}
	v := builtFrom(info).Version
	return revision || v != "" && v != "(devel)" && !strings.Contains(v, "+dirty")
}

// builtFrom is the module that the program was built from: where a go.mod replaces raftsim, as in
// `replace raftsim => example.com/you/raftsim v0.1.0`, the version of the other one counts.
func builtFrom(info *debug.BuildInfo) debug.Module {
	m := info.Main
	if m.Replace != nil {
		m = *m.Replace
	}
	if m.Version == "" { // a folder
		m.Version = "(devel)"
	}
	return m
}
