package container

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

var onWindows = paths{windows: true, dir: `D:\work\kv`}

func TestWindowsPaths(t *testing.T) {
	for name, want := range map[string]string{
		`C:\Users\A B\x.yaml`: "/c/Users/A B/x.yaml",
		`c:/x`:                "/c/x",
		`C:\`:                 "/c",
		`\\?\C:\x`:            "/c/x",
		`\top`:                "/d/top",
		`.\sub\x.yaml`:        "/d/work/kv/sub/x.yaml",
		`..\x`:                "/d/work/x",
	} {
		require.True(t, onWindows.mappable(name), name)
		require.Equal(t, driveDir+want, onWindows.absolute(name))
	}
	require.False(t, onWindows.mappable(`\\server\share\x`))
	require.False(t, onWindows.mappable(`C:x`))
	require.Equal(t, `/work/C:\a`, paths{dir: "/work"}.absolute(`C:\a`), "a Unix name may have any character")
}

func TestMountSourcesHaveADrive(t *testing.T) {
	for name, want := range map[string]string{
		`\r\s.yaml`: `D:\r\s.yaml`, `/r`: `D:/r`, `s.yaml`: `D:\work\kv\s.yaml`, `C:\r`: `C:\r`, `\\?\C:\r`: `\\?\C:\r`,
	} {
		require.Equal(t, want, onWindows.onHost(name))
	}
}

func TestWindowsArguments(t *testing.T) {
	args := []string{"replay", `--server=.\s.yaml -re \d`, `C:\r\night.jsonl:172`, "--report", `out\r.html`}
	names := []string{`C:\r`, `\r\night.jsonl`, `.\s.yaml`, `C:\r\night.jsonl`, `out\r.html`}
	want := []string{"replay", `--server=./s.yaml -re \d`, driveDir + "/c/r/night.jsonl:172", "--report", "out/r.html"}
	require.Equal(t, want, onWindows.args(args, names))
	require.Equal(t, args, paths{}.args(args, names))
	printed := "replay '" + driveDir + "/c/r 1/a' in " + driveDir + "/d"
	require.Equal(t, "replay 'C:/r 1/a' in D:/", string(outside([]byte(printed))))
}

func TestEnvironment(t *testing.T) {
	lists := map[string][]string{"IMAGES": {`C:\a.tar`, `b\c`}, "CACHE": nil}
	env := environment(onWindows, []string{"TAG=1", `IMAGES=C:\a.tar;b\c`, `CACHE=C:\cache`}, lists)
	require.Equal(t, []string{"TAG=1", "IMAGES=" + driveDir + "/c/a.tar:b/c"}, env[:2])
	require.NotContains(t, env, `CACHE=C:\cache`)
	require.Contains(t, env, "PWD="+driveDir+"/d/work/kv")
}

func TestMounts(t *testing.T) {
	root, err := filepath.EvalSymlinks(t.TempDir())
	require.NoError(t, err)
	write(t, root, "repo/.git/HEAD", "repo/kv/a.yaml", "repo-2/b.yaml", "linked/c.yaml", "secret", "unrelated/d")
	t.Chdir(root + "/repo/kv")
	require.NoError(t, os.Symlink(root+"/linked/c.yaml", "c.yaml"))
	p := paths{dir: root + "/repo/kv"}
	got, err := mountsOf(p, Job{
		Inputs:  []string{"a.yaml", "../../repo-2/b.yaml", "c.yaml", "leader-failure"},
		Mounts:  []string{root + "/secret", "/", "/proc", os.DevNull},
		Outputs: []string{root + "/unrelated/new.xml"},
	})
	require.NoError(t, err)
	var want []mount
	for _, name := range []string{"/linked/c.yaml", "/repo", "/repo-2", "/secret"} {
		want = append(want, mount{root + name, root + name})
	}
	require.Equal(t, want, got)

	_, err = mountsOf(p, Job{Inputs: []string{os.DevNull}})
	require.ErrorContains(t, err, "no regular file")
}

func TestMountsFollowEveryLink(t *testing.T) {
	root, err := filepath.EvalSymlinks(t.TempDir())
	require.NoError(t, err)
	write(t, root, "repo/go.mod", "private/tmp/results/night.jsonl")
	t.Chdir(root + "/repo")
	require.NoError(t, os.Symlink("private/tmp", root+"/tmp")) // as on macOS
	require.NoError(t, os.Symlink(root+"/tmp/results", "results"))
	got, err := mountsOf(paths{dir: root + "/repo"}, Job{Inputs: []string{"results/night.jsonl"}})
	require.NoError(t, err)
	require.Contains(t, got, mount{root + "/private/tmp/results", root + "/tmp/results"})

	_, err = mountsOf(paths{dir: "/run/media/disk"}, Job{})
	require.ErrorContains(t, err, "has its own /run")
}

// write creates files that hold their own names.
func write(t *testing.T, dir string, names ...string) {
	for _, name := range names {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o777))
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(name), 0o666))
	}
}
