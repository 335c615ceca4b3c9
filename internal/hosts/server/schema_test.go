package server

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native"
	"raftsim/internal/hosts/serverfile"
)

func TestCacheKeyCoversImports(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(`syntax = "proto3"; `+text), 0o644))
	}
	write("raft.proto", `import "m.proto"; service R { rpc Put(M) returns (M); }`)
	identity := func(field string) string {
		write("m.proto", "message M { int32 "+field+" = 1; }")
		f, err := serverfile.Parse("s.yaml", []byte("name: s\ncommand: [s]\nwire: {proto: [raft.proto]}"))
		require.NoError(t, err)
		s := &Description{file: f}
		s.programs, err = native.NewPrograms(dir)
		require.NoError(t, err)
		require.NoError(t, s.loadSchema("s.yaml", dir))
		return s.programs.Identity()
	}
	require.Equal(t, identity("term"), identity("term"))
	require.NotEqual(t, identity("term"), identity("era"))
}
