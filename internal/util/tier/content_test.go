package tier

import (
	"os"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

func TestKeyDependsOnlyOnTestedPackages(t *testing.T) {
	keyAfterEditing := func(edited string) string {
		tree := fstest.MapFS{}
		for name, text := range map[string]string{
			"go.mod":      "module m\ngo 1.26",
			"a/a.go":      "package a",
			"a/a_test.go": `package a_test; import _ "m/b"`,
			"a/README.md": "",
			"b/b.go":      "package b\nimport _ \"embed\"\n//go:embed b.yaml\nvar s string",
			"b/b.yaml":    "",
			"b/b_test.go": "package b",
			"c/c.go":      "package c",
		} {
			if name == edited {
				text += "\n"
			}
			tree[name] = &fstest.MapFile{Data: []byte(text)}
		}
		dir := t.TempDir()
		require.NoError(t, os.CopyFS(dir, tree))
		key, err := contentKey(dir + "/a")
		require.NoError(t, err)
		return key
	}
	original := keyAfterEditing("")
	for name, matters := range map[string]bool{
		"a/a.go": true, "a/a_test.go": true, "b/b.go": true, "b/b.yaml": true,
		"a/README.md": false, "b/b_test.go": false, "c/c.go": false,
	} {
		require.Equal(t, matters, keyAfterEditing(name) != original, name)
	}
}

func TestOnlyCIUsesTheContentAsItsKey(t *testing.T) {
	Require(t, Default)
	t.Setenv(SampleVariable, "")
	t.Setenv(Variable, "")
	require.Empty(t, sampleKey(t))
	want, err := contentKey(".")
	require.NoError(t, err)
	t.Chdir(t.TempDir())
	t.Setenv(Variable, "ci")
	require.Equal(t, want, sampleKey(t))
}
