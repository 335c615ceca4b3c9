package console

import (
	"sync"

	"raftsim/internal/util/buildsum"
	"raftsim/internal/util/clihelp"
)

// Source returns a name that no other build has. If the version does not identify the source, as in a worktree, with
// `go run` or with uncommitted changes, a checksum of the executable follows it.
var Source = sync.OnceValue(func() string {
	name, exact := clihelp.Build()
	if exact {
		return name
	}
	if sum := buildsum.Executable(); sum != "" {
		name += " " + sum
	}
	return name
})
