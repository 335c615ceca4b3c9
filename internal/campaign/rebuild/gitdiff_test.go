package rebuild_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/rebuild"
	"raftsim/internal/util/goprobe"
)

// commitAll makes a directory a repository with one commit.
func commitAll(t *testing.T, dir string) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	run(t, dir, "", 0, "git", "init")
	run(t, dir, "", 0, "git", "add", ".")
	run(t, dir, "", 0, "git", "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-m", "Start")
}

func TestFindEdits(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(dir, "raft"), 0o700))
	write := func(name, text string) goprobe.File {
		path := filepath.Join(dir, "raft", name)
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		return goprobe.File{Path: path}
	}
	files := []goprobe.File{write("ä b.go", "a\nb\nc\nd\ne\n"), write("indented.go", "\ta\n"), write("same.go", "a\n")}
	rebuild.FindEdits(t.Context(), files)
	require.Nil(t, files[0].Edits, "there is no repository")

	commitAll(t, dir)
	run(t, dir, "", 0, "git", "config", "color.diff", "always")
	run(t, dir, "", 0, "git", "config", "diff.interHunkContext", "9")
	write("ä b.go", "A\nb\nc\nd\ne\n")
	run(t, dir, "", 0, "git", "add", ".")
	write("ä b.go", "A\nb\nd\ne\nf\ng\n")
	write("indented.go", "\t\ta\n")
	rebuild.FindEdits(t.Context(), files)
	require.Equal(t, []goprobe.Lines{{First: 1, Last: 1}, {First: 3, Last: 2}, {First: 5, Last: 6}}, files[0].Edits)
	require.Nil(t, files[1].Edits)
	require.Nil(t, files[2].Edits)
}
