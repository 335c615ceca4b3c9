//go:build unix

package sourcetree

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFind(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{
		"project/top.x", "project/other.y", "project/1/2/3/4/5/6/7/8/9/deep.x", "project/vendor/foreign.x",
		"outside/linked.x", "single.x",
	} {
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o755))
		require.NoError(t, os.WriteFile(name, nil, 0o644))
	}
	for link, target := range map[string]string{
		"project/shared": "../outside", "project/1/loop": "..", "project/1/file.x": "../../single.x",
		"project/dangling.x": "nowhere",
	} {
		require.NoError(t, os.Symlink(target, link))
	}
	require.Equal(t, []string{
		"project/top.x", "project/1/file.x", "project/1/2/3/4/5/6/7/8/9/deep.x", "project/shared/linked.x",
	}, Find("project", IsOwn, func(path string) bool { return filepath.Ext(path) == ".x" }))
}
