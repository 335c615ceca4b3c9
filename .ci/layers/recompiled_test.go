package layers_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/testcache"
)

// The go command compiles a package again for a command with a default.pgo, and for an external test if the package
// imports the tested one and that has in-package tests too. go list prints such a copy as "PACKAGE [CAUSE]".
func TestFewPackagesAreCompiledTwice(t *testing.T) {
	const limit = 30
	require.NoError(t, testcache.DependOnModule())
	list := exec.CommandContext(t.Context(), "go", "list", "-pgo=auto", "-buildvcs=false", "-test", "-deps", "./...")
	list.Dir, list.Stderr = root, os.Stderr
	out, err := list.Output()
	require.NoError(t, err)
	total, tested, byCause := 0, 0, map[string]int{}
	for line := range strings.Lines(string(out)) {
		pkg, cause, isCopy := strings.Cut(strings.TrimRight(line, "]\n"), " [")
		switch {
		case cause == strings.TrimSuffix(pkg, "_test")+".test":
			tested++
		case isCopy:
			total++
			byCause[cause]++
		}
	}
	require.NotZero(t, tested, "the output of go list has changed")
	t.Logf("%d extra compilations: %v", total, byCause)
	require.Less(t, total, limit, "move external tests that import a higher layer to a subdirectory named integration")
}
