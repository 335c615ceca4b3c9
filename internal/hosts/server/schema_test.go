package server

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native"
	"raftsim/internal/hosts/serverfile"
)

func TestTrialIsRepeatedWithAnotherCopy(t *testing.T) {
	dir := t.TempDir()
	old, current := filepath.Join(dir, "raft.proto"), filepath.Join(dir, "1/2/3/4/5/6/raft.proto")
	for path, text := range map[string]string{
		old:     "message M { int32 old = 1; } service R { rpc Put(M) returns (M); }",
		current: `import "lib/m.proto"; service R { rpc Put(M) returns (M); }`,

		filepath.Join(dir, "third_party/lib/m.proto"): "message M { int32 current = 1; }",
	} {
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, []byte(`syntax = "proto3"; `+text), 0o644))
	}
	f, err := serverfile.Parse("s.yaml", []byte("name: s\ncommand: [s]"))
	require.NoError(t, err)
	s := &description{file: f}
	s.programs, err = native.NewPrograms(dir)
	require.NoError(t, err)
	require.NoError(t, s.loadSchema("s.yaml", dir))

	found, err := untilSchemaFits(findings{}, func(found findings) (findings, error) {
		corrected, err := s.with(found)
		require.NoError(t, err)
		method, err := corrected.schema.Method("Put")
		require.NoError(t, err)
		if method.Input().Fields().ByName("current") != nil {
			return found, nil
		}
		found.notef("learned from the wrong file")
		found.outdatedProto = old
		return found, errors.New("nothing was decoded")
	})
	require.NoError(t, err)
	require.Equal(t, findings{OutdatedProtos: []string{old}}, found)
}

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
		s := &description{file: f}
		s.programs, err = native.NewPrograms(dir)
		require.NoError(t, err)
		require.NoError(t, s.loadSchema("s.yaml", dir))
		return s.programs.Identity()
	}
	require.Equal(t, identity("term"), identity("term"))
	require.NotEqual(t, identity("term"), identity("era"))
}
