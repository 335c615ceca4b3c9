//go:build linux && (amd64 || arm64)

package kernel_test

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/drive"
	"raftsim/internal/linux/image/imagetest"
	"raftsim/internal/linux/kernel"
	"raftsim/internal/linux/rootfs"
)

// shellTools caches the programs of [shellImage], since ldd runs for each of them.
var shellTools []imagetest.Entry

// shellImage returns an image with a shell, a few tools and some data.
func shellImage(t *testing.T, extra ...imagetest.Entry) *rootfs.File {
	t.Helper()
	if testing.Short() {
		t.Skip("starts many programs")
	}
	if shellTools == nil {
		shellTools = imagetest.Programs(t,
			"sh", "cat", "ls", "mkdir", "mv", "rm", "sync", "id", "chown", "chmod", "stat", "env")
	}
	entries := append(slices.Clone(shellTools),
		imagetest.File("etc/passwd", "root:x:0:0::/root:/bin/sh\napp:x:70:71::/home/app:/bin/sh\n"),
		imagetest.File("etc/group", "root:x:0:\napp:x:71:\nstaff:x:50:other,app\n"),
		imagetest.File("app/config", "original\n"), imagetest.File("app/old", "old\n"),
		imagetest.File("app/lib/code", "code\n"), imagetest.File("data/seed", "seed\n"), imagetest.Dir("tmp"),
		imagetest.Symlink("link", "/app/config"), imagetest.Symlink("outside", "/usr/lib"),
	)
	return imagetest.Open(t, append(entries, extra...)...).Root
}

func newContainer(t *testing.T, config kernel.Config) *node {
	t.Helper()
	return newWorld(t, 1, kernel.Options{}).add(config)
}

func (n *node) sh(script string) string {
	n.world.Helper()
	return n.run("sh", "-ec", script)
}

// powerFailure reboots the node, with the given fate for unsynced changes.
func (n *node) powerFailure(fate drive.Fate) []drive.Loss {
	require.NoError(n.world, n.Close())
	losses := n.drive.Crash(fate)
	n.boot()
	return losses
}

func TestImageIsTheRoot(t *testing.T) {
	n := newContainer(t, kernel.Config{Root: shellImage(t)})
	names := strings.Replace(n.sh("ls /../.."), "lib64\n", "", 1) // which holds the loader on amd64
	assert.Equal(t, "app\nbin\ndata\ndev\netc\nlib\nlink\nnode\noutside\nproc\nsys\ntmp\n", names)
	assert.Equal(t, "original\n", n.sh("cat /link"))
	assert.Equal(t, "/\nn1 /root\n", n.sh(`[ ! -e /outside ]; [ ! -e /etc/os-release ]; pwd; echo $HOSTNAME $HOME`))
	assert.Contains(t, n.sh("echo 10.0.0.9 db >> /etc/hosts; cat /etc/hosts"), "127.0.1.1 n1\n10.0.0.9 db\n")
	assert.Empty(t, n.drive.Paths(), "reading an image stores nothing")
	assert.Empty(t, n.Unsupported())

	_, err := n.Start(kernel.Command{Path: "true", Args: []string{"true"}})
	assert.ErrorContains(t, err, "no such program")
}

func TestImageProvidesTheLoader(t *testing.T) {
	const source = `#include <stdio.h>
#include <sys/auxv.h>
static char zeros[100000];
static __thread int local = 7;
int main(int argc, char **argv) {
	int sum = 0;
	for (int i = 0; i < sizeof zeros; i++) sum += ((volatile char *)zeros)[i];
	printf("%s %d %d %d\n", argv[0], sum, local, getauxval(AT_BASE) != 0);
}`
	for name, c := range map[string]struct{ compiler, flag, loader string }{
		"glibc":        {"gcc", "-pie", glibcLoader},
		"glibc, fixed": {"gcc", "-no-pie", glibcLoader},
		"musl":         {"musl-gcc", "-pie", muslLoader},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			require.NoError(t, os.WriteFile(dir+"/main.c", []byte(source), 0o644))
			// Only the image has a file at this path, and only behind an absolute link.
			out, err := exec.Command(tool(t, c.compiler), "-fPIE", c.flag, "-Wl,--dynamic-linker=/opt/ld.so",
				"-o", dir+"/main", dir+"/main.c").CombinedOutput()
			require.NoError(t, err, "%s", out)
			n := newContainer(t, kernel.Config{Root: shellImage(t, imagetest.Copy(t, "usr/bin/main", dir+"/main"),
				imagetest.Copy(t, "opt/real", c.loader), imagetest.Symlink("opt/ld.so", "/opt/real"))})
			assert.Equal(t, "main 0 7 1\n", n.run("main"))

			n.sh("rm /opt/real")
			_, err = n.Start(kernel.Command{Path: "main", Args: []string{"main"}})
			assert.ErrorContains(t, err, "lacks the program's dynamic loader /opt/ld.so")
		})
	}
}

func TestImageChangesFollowTheCrashRules(t *testing.T) {
	const change = "echo new > /app/config; echo more >> /data/seed; rm /app/old; mv /app/lib /app/moved; echo x > /tmp/x"
	const show = "cd /app; ls . /tmp; cat config */code /data/seed"
	const before = ".:\nconfig\nlib\nold\n\n/tmp:\noriginal\ncode\nseed\n"
	const after = ".:\nconfig\nmoved\n\n/tmp:\nx\nnew\ncode\nseed\nmore\n"
	root := shellImage(t)
	n := newContainer(t, kernel.Config{Root: root})
	assert.Equal(t, after, n.sh(change+";"+show))
	assert.NotEmpty(t, n.powerFailure(drive.Lost))
	assert.Equal(t, before, n.sh(show), "a power failure undoes unsynced changes")

	n.sh(change + "; sync")
	assert.Empty(t, n.powerFailure(drive.Lost))
	assert.Equal(t, after, n.sh(show), "synced changes survive")
	assert.Equal(t, []string{"/app/config", "/data/seed", "/tmp/x"}, n.drive.Paths())
	require.NoError(t, n.Close())
	n.drive = n.drive.Backup()
	n.boot()
	assert.Equal(t, after, n.sh(show), "a backup has them too")

	assert.Equal(t, before, n.world.add(kernel.Config{Root: root}).sh(show), "another host has its own copy")
}

func TestAddedFilesBehaveLikeThoseOfTheImage(t *testing.T) {
	root := shellImage(t)
	added := map[string][]byte{"/app/new/a": []byte("a\n"), "/app/new/b": []byte("b\n"), "/link/c": nil}
	n := newContainer(t, kernel.Config{Root: root.With(added)})
	assert.Nil(t, root.Lookup("/app/new"))
	n.sh("cd /app/new; echo 2 >> a; sync; : > b")
	written, err := n.Written(func(name string) bool { return name != "/app/new/b" })
	require.NoError(t, err)
	assert.Equal(t, map[string][]byte{"/app/new/a": []byte("a\n2\n")}, written)
	n.powerFailure(drive.Lost)
	assert.Equal(t, "a\n2\nb\noriginal\n", n.sh("cat /app/new/a /app/new/b /link"))
}

func TestVolumesStartWithTheImagesContents(t *testing.T) {
	n := newContainer(t, kernel.Config{
		Root: shellImage(t), ReadOnlyRoot: true, DataDirs: []string{"/data", "/var/lib/new"}, Tmpfs: []string{"/tmp"},
	})
	n.sh("echo more >> /data/seed; echo a > /var/lib/new/a; echo x > /tmp/x; sync")
	n.sh("! (echo x > /app/x) 2> /dev/null")
	assert.Equal(t, []string{"/app/x"}, n.ReadOnlyPaths())
	n.powerFailure(drive.Lost)
	assert.Equal(t, "seed\nmore\na\n", n.sh("cat /data/seed /var/lib/new/a; ls /tmp"))
}

func readTree(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	require.NoError(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		data, err := os.ReadFile(filepath.Join(dir, name))
		files[name] = string(data)
		return err
	}))
	return files
}

func TestBindsNeverChangeTheRealFiles(t *testing.T) {
	for name, root := range map[string]*rootfs.File{"image": shellImage(t), "this machine": nil} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			real := map[string]string{"a": "a\n", "b": "b\n", "single": "single\n"}
			for name, text := range real {
				require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
			}
			n := newContainer(t, kernel.Config{Root: root, DataDirs: []string{"/app/state"}, Binds: []kernel.Bind{
				{Path: "/app", Source: dir}, {Path: "/fixed", Source: dir, ReadOnly: true},
				{Path: "/etc/single", Source: dir + "/single"}, {Path: "/logs", Source: dir + "/missing"},
			}})
			sh := func(script string) string { return n.run("/bin/sh", "-ec", script) }
			sh("cd /app; echo 2 >> a; rm b; echo c > c; echo 2 >> /etc/single; echo l > /logs/l; echo s > state/s; sync")
			sh("echo lost >> /etc/single; ! (echo x > /fixed/a) 2> /dev/null")
			losses := n.powerFailure(drive.Lost)
			require.Len(t, losses, 1)
			assert.Equal(t, "/etc/single", losses[0].Path)
			assert.Equal(t, "a\nc\nsingle\nstate\na\n2\nsingle\n2\nb\n", sh("ls /app; cat /app/a /etc/single /fixed/b"))
			assert.Equal(t, real, readTree(t, dir))
			assert.NoDirExists(t, dir+"/missing")

			saved := t.TempDir()
			require.NoError(t, n.Export(saved))
			assert.Equal(t, map[string]string{
				"app/a": "a\n2\n", "app/c": "c\n", "app/state/s": "s\n", "etc/single": "single\n2\n", "logs/l": "l\n",
			}, readTree(t, saved))
		})
	}
}

func TestBoundProgramCanBeMadeExecutable(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(dir+"/main.c", []byte("int main() { return 0; }"), 0o644))
	out, err := exec.Command(tool(t, "gcc"), "-static", "-o", dir+"/main", dir+"/main.c").CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.NoError(t, os.Chmod(dir+"/main", 0o644))
	n := newContainer(t, kernel.Config{Root: shellImage(t), Binds: []kernel.Bind{{Path: "/app", Source: dir}}})
	n.sh("! /app/main 2> /dev/null")
	n.sh("chmod +x /app/main; /app/main")
}

func TestEndOfAContainerKillsEverySession(t *testing.T) {
	n := newContainer(t, kernel.Config{Root: shellImage(t, imagetest.Programs(t, "sleep", tool(t, "setsid"))...)})
	ticker := func(name string) *kernel.Process {
		return n.start(kernel.Command{Args: []string{"sh", "-c", "setsid sh -c 'sleep 2; echo " + name + "' &"}})
	}
	ticker("other")
	ended := ticker("ended")
	n.world.sleep(time.Second)
	ended.KillSession()
	n.world.sleep(2 * time.Second)
	assert.Equal(t, "other\n", n.output.String())
}

func TestImageUsers(t *testing.T) {
	n := newContainer(t, kernel.Config{Root: shellImage(t, imagetest.Programs(t, tool(t, "setpriv"))...)})
	as := func(user, script string) string {
		var exit *kernel.Exit
		n.output.Reset()
		n.start(kernel.Command{Args: []string{"sh", "-ec", script}, User: user, Exited: func(e kernel.Exit) { exit = &e }})
		n.world.runUntil(time.Minute, func() bool { return exit != nil })
		require.Equal(t, &kernel.Exit{}, exit, n.output.String())
		return n.output.String()
	}
	const app = "uid=70(app) gid=71(app) groups=71(app),50(staff)\n"
	assert.Equal(t, "uid=0(root) gid=0(root) groups=0(root)\n", as("", "id; chmod 0 /app/old; cat /app/old > /dev/null"))
	assert.Equal(t, app+"/home/app\n", as("app", "id; echo $HOME"))
	assert.Equal(t, "uid=9 gid=50(staff) groups=50(staff)\n", as("9:staff", "id"))

	// This is how entrypoint scripts drop their privileges.
	assert.Equal(t, app, as("", `chown -R app:staff /data
		exec setpriv --reuid app --regid app --init-groups sh -ec 'id; : > /data/new; sync
			if setpriv --reuid 0 id 2> /dev/null || cat /app/old 2> /dev/null || chown 5 /data 2> /dev/null; then exit 1; fi'`))
	assert.Empty(t, n.Unsupported())
	n.powerFailure(drive.Lost)
	assert.Equal(t, "70:50\n70:71\n", as("", "stat -c %u:%g /data/seed /data/new"))

	_, err := n.Start(kernel.Command{Path: "id", User: "absent"})
	assert.ErrorContains(t, err, `the user "absent" is not in /etc/passwd`)
}
