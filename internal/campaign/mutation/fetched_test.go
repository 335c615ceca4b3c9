package mutation

import (
	"os"
	"path/filepath"
	"runtime/debug"
	"testing"

	"github.com/stretchr/testify/require"
)

// That the sources are found, and mutants built from them, is tried by .ci/installed.
func TestWhichModuleAProgramWasBuiltFrom(t *testing.T) {
	released := &debug.Module{Path: module, Version: "v0.1.0", Sum: "h1:x"}
	elsewhere := &debug.Module{Path: "example.com/you/raftsim", Version: "v0.1.0", Sum: "h1:x"}
	mine := debug.Module{Path: "example.com/mine", Version: "(devel)"}
	for name, c := range map[string]struct {
		info debug.BuildInfo
		want *debug.Module
	}{
		"installed":            {debug.BuildInfo{Main: *released}, released},
		"a tool of my module":  {debug.BuildInfo{Main: debug.Module{Path: module, Replace: elsewhere}}, elsewhere},
		"imported by mine":     {debug.BuildInfo{Main: mine, Deps: []*debug.Module{elsewhere, released}}, released},
		"built in a checkout":  {debug.BuildInfo{Main: debug.Module{Path: module, Version: "v0.1.1-0.20260101000000-97ec5939cbd1"}}, nil},
		"replaced by a folder": {debug.BuildInfo{Main: debug.Module{Path: module, Replace: &debug.Module{Path: "../raftsim"}}}, nil},
		"another program":      {debug.BuildInfo{Main: mine}, nil},
	} {
		require.Equal(t, c.want, fetchedModule(&c.info), name)
	}
}

// Mutants are built in a copy of a fetched module: the Go tool lets nobody put altered files in the place of those in its cache.
func TestAFetchedModuleIsCopiedOnce(t *testing.T) {
	module, kept := t.TempDir(), filepath.Join(t.TempDir(), "sources")
	require.NoError(t, os.Mkdir(filepath.Join(module, "raft"), 0o777))
	require.NoError(t, os.WriteFile(filepath.Join(module, "go.mod"), []byte("module raftsim\n"), 0o444))
	require.NoError(t, os.WriteFile(filepath.Join(module, "raft", "core.go"), []byte("package raft\n"), 0o444))

	first, err := copied(module, "h1:one", kept)
	require.NoError(t, err)
	text, err := os.ReadFile(filepath.Join(first, "raft", "core.go"))
	require.NoError(t, err)
	require.Equal(t, "package raft\n", string(text))

	again, err := copied("nowhere", "h1:one", kept)
	require.NoError(t, err)
	require.Equal(t, first, again)
	_, err = copied("nowhere", "h1:two", kept)
	require.Error(t, err)
	entries, err := os.ReadDir(kept)
	require.NoError(t, err)
	require.Len(t, entries, 1, "nothing half-made is left behind")
}
