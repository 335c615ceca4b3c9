package dirwalk

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func create(t *testing.T, files []string, links map[string]string) {
	t.Chdir(t.TempDir())
	for _, name := range files {
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o777))
		require.NoError(t, os.WriteFile(name, nil, 0o666))
	}
	for link, target := range links {
		require.NoError(t, os.Symlink(target, link))
	}
}

func TestFilesPrefersVisiblePathsWithoutLinks(t *testing.T) {
	create(t, []string{"d/z/f", "d/z.txt", "d/.store/g", "d/.git/x/h", "out/i"}, map[string]string{
		"d/a": "z", "d/shown": ".store", "d/o": "../out", "out/back": "../d", "d/z/up": "..", "d/gone": "nowhere",
	})
	files, err := Files("d")
	require.NoError(t, err)
	var got []string
	for _, f := range files {
		got = append(got, fmt.Sprintf("%s %t %s", f.Path, f.IsRegular(), f.Hidden))
	}
	require.Equal(t, []string{
		"d/.git/x/h true d/.git", "d/gone false ", "d/o/i true ", "d/shown/g true ", "d/z/f true ", "d/z.txt true ",
	}, got)
}

func TestResolveFollowsBrokenLinks(t *testing.T) {
	create(t, []string{"a/b/f"}, map[string]string{
		"deep": "a/b", "a/link": "new", "self": "self", "grow": "grow/grow", "twice": "twice/../twice",
	})
	for _, path := range []string{"a/link", "deep/../new", "./a/new/", "a/missing/../new"} {
		require.Equal(t, filepath.Join(Resolve("a"), "new"), Resolve(path), path)
	}
	for _, loop := range []string{"self", "grow", "twice"} {
		require.True(t, filepath.IsAbs(Resolve(loop)), loop)
	}
}
