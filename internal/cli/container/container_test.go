package container

import (
	"context"
	"errors"
	"io"
	"net"
	"net/rpc"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/abi"
)

var arm64, _ = abi.Named("arm64")

func TestEngine(t *testing.T) {
	e, err := parseEngine([]byte(`{"OSType": "linux", "Architecture": "aarch64", "SecurityOptions": ["name=rootless"]}`))
	require.NoError(t, err)
	require.Equal(t, engine{arch: arm64, rootless: true}, e)
	for info, want := range map[string]string{
		`{"ServerErrors": ["no daemon"]}`:                 "(no daemon); install and start Docker",
		`{"OSType": "windows", "Architecture": "x86_64"}`: "switch it to Linux containers",
		`{"OSType": "linux", "Architecture": "s390x"}`:    "need x86_64 or aarch64",
	} {
		_, err := parseEngine([]byte(info))
		require.ErrorContains(t, err, want)
	}
}

func TestPodman(t *testing.T) {
	const info = `{"host": {"arch": "arm64", "os": "linux", "security": {"rootless": true, "selinuxEnabled": true}}}`
	e, err := parseEngine([]byte(info))
	require.NoError(t, err)
	require.Equal(t, engine{arch: arm64, rootless: true, selinux: true, podman: true}, e)
	var got []string
	require.NoError(t, e.importImage(t.Context(), func(_ context.Context, _ io.Writer, args ...string) error {
		got = args
		return nil
	}, "name", nil))
	require.Equal(t, []string{"image", "import", "--os=linux", "--arch=arm64"}, got[:4])
}

func TestLabelsAreDisabledOnlyWithSELinux(t *testing.T) {
	for option, want := range map[string]bool{"name=selinux": true, "name=apparmor": false} {
		e, err := parseEngine([]byte(`{"OSType": "linux", "Architecture": "x86_64", "SecurityOptions": ["` + option + `"]}`))
		require.NoError(t, err)
		args, err := e.runArgs("image", "/w", nil)
		require.NoError(t, err)
		require.Equal(t, want, slices.Contains(args, "--security-opt=label=disable"), option)
	}
}

func TestLimitsOfEnginesAreNamed(t *testing.T) {
	mounts := []mount{{"/home/me/kv", "/home/me/kv"}, {"/scratch/go-build1", "/scratch/go-build1"}}
	require.Contains(t, sharingAdvice(mounts, "/scratch"), "share /home/me/kv, /scratch/go-build1\nColima")
	require.NotContains(t, sharingAdvice(mounts[:1], "/scratch"), "Colima")

	e, err := parseEngine([]byte(`{"OSType": "linux", "Architecture": "x86_64", "OperatingSystem": "Docker Desktop"}`))
	require.NoError(t, err)
	require.Contains(t, e.permissionNote(exitError, "linux"), "Docker Desktop for Linux")
	require.Empty(t, e.permissionNote(1, "linux")+e.permissionNote(exitError, "darwin"))
}

func TestContainerHasNoPrivileges(t *testing.T) {
	args, err := engine{}.runArgs("image", "/w", []mount{{`C:\a,b`, "/c/a,b"}})
	require.NoError(t, err)
	require.Subset(t, args, []string{
		"--pull=never", "--network=none", "--read-only", "--cap-drop=ALL", "--security-opt=no-new-privileges",
		`--mount=type=bind,"source=C:\a,b","target=/c/a,b",readonly`,
	})
}

func TestMissingLinuxBuild(t *testing.T) {
	job := Job{Source: func() (string, error) { return "", errors.New("no source") }}
	_, err := linuxProgram(t.Context(), job, "raftd", arm64)
	require.ErrorContains(t, err, filepath.Join("linux-arm64", "raftd")+" is missing; unpack the whole release archive")
}

func TestExitCodeOfDockerIsNoVerdict(t *testing.T) {
	h := newHost(t.Context(), Job{Err: io.Discard}, paths{})
	_, err := h.serve(exec.Command("sh", "-c", "echo mounts denied >&2; exit 125"))
	require.ErrorContains(t, err, "cannot start the container (exit status 125): mounts denied")

	h = newHost(t.Context(), Job{Err: io.Discard}, paths{})
	h.started = true
	_, err = h.serve(exec.Command("true"))
	require.ErrorContains(t, err, "ended before the command did")
}

// attached connects a session to a host in this process.
func attached(t *testing.T, job Job) *Session {
	dir, err := workingDir()
	require.NoError(t, err)
	t.Chdir(dir)
	return attachedAt(t, paths{dir: dir}, job)
}

func attachedAt(t *testing.T, p paths, job Job) *Session {
	h, server := newHost(t.Context(), job, p), rpc.NewServer()
	require.NoError(t, server.RegisterName(service, h))
	near, far := net.Pipe()
	go server.ServeConn(near)
	s, err := connect(far, t.TempDir())
	require.NoError(t, err)
	t.Cleanup(func() {
		s.stop()
		require.NoError(t, errors.Join(h.close(), far.Close()))
	})
	return s
}

func contents(t *testing.T, name string) string {
	data, err := os.ReadFile(name)
	require.NoError(t, err)
	return string(data)
}

func TestOutputs(t *testing.T) {
	root := t.TempDir()
	write(t, root, "results", "work/corpus/old", "work/corpus/kept")
	t.Chdir(root + "/work")
	var out strings.Builder
	s := attached(t, Job{Outputs: []string{"../results", "corpus", "unused", "missing/a"}, Out: &out})
	staged := map[string]string{}
	for _, name := range []string{"../results", "corpus", "unused", "missing/a"} {
		var err error
		staged[name], err = s.Output(name)
		require.NoError(t, err)
	}
	results, corpus := staged["../results"], staged["corpus"]
	require.Equal(t, "results", contents(t, results))
	require.Error(t, os.WriteFile(staged["missing/a"], nil, 0o666))

	for _, text := range []string{"results, and more", "other", "see " + results} {
		require.NoError(t, os.WriteFile(results, []byte(text), 0o666))
		require.NoError(t, s.store())
		require.Equal(t, strings.Replace(text, results, "../results", 1), contents(t, "../results"))
	}

	write(t, corpus, "n1/data")
	require.NoError(t, errors.Join(os.Rename(corpus+"/old", corpus+"/new"), os.Symlink("data", corpus+"/n1/link")))
	require.NoError(t, s.Close())
	require.Equal(t, "work/corpus/old", contents(t, "corpus/new"))
	require.Equal(t, "work/corpus/kept", contents(t, "corpus/kept"))
	require.Equal(t, "n1/data", contents(t, "corpus/n1/link"))
	require.NoFileExists(t, "corpus/old")
	require.NoFileExists(t, "unused")

	_, err := io.WriteString(s.Out, "replay "+results+":7 "+filepath.Join(corpus, "new"))
	require.NoError(t, err)
	require.Equal(t, "replay ../results:7 corpus/new", out.String())
}

func TestFailedStoreIsReported(t *testing.T) {
	t.Chdir(t.TempDir())
	s := attached(t, Job{Outputs: []string{"out"}})
	staged, err := s.Output("out")
	require.NoError(t, errors.Join(err, os.Mkdir("out", 0o777), os.WriteFile(staged, nil, 0o666)))
	require.ErrorContains(t, s.Close(), "cannot write results: another process has created out")
}

func TestHostSuppliesExistingOutputs(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, ".", "night.jsonl")
	// The container's name for the file leads nowhere, as that of a file behind an unmounted link does.
	s := attachedAt(t, paths{dir: "/nowhere"}, Job{Outputs: []string{"night.jsonl"}})
	s.dir = "/nowhere"
	staged, err := s.Output("night.jsonl")
	require.NoError(t, err)
	require.Equal(t, "night.jsonl", contents(t, staged))
}

func TestNewOutputReplacesNoFile(t *testing.T) {
	t.Chdir(t.TempDir())
	s := attached(t, Job{Outputs: []string{"out"}})
	staged, err := s.Output("out")
	write(t, ".", "out")
	require.NoError(t, errors.Join(err, os.WriteFile(staged, []byte("second campaign"), 0o666)))
	require.ErrorContains(t, s.Close(), "another process has created out")
	require.Equal(t, "out", contents(t, "out"))
	require.NoError(t, s.call("Interrupted", None(false)))
}

func TestOutputsThroughLinksAndDevices(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.Symlink("target", "link"))
	outputs := []string{"link", os.DevNull}
	s := attached(t, Job{Outputs: outputs})
	for _, name := range outputs {
		staged, err := s.Output(name)
		require.NoError(t, errors.Join(err, os.WriteFile(staged, []byte("text"), 0o666)))
	}
	require.NoError(t, s.Close())
	require.Equal(t, "text", contents(t, "target"))
}

func TestRefusedNamesAreReportedAndSkipped(t *testing.T) {
	t.Chdir(t.TempDir())
	s := attachedAt(t, onWindows, Job{Outputs: []string{"data"}})
	s.dir = onWindows.absolute(".")
	staged, err := s.Output("data")
	require.NoError(t, err)
	write(t, staged, "LOG")
	require.NoError(t, s.store())
	if !exists("data/log") {
		require.NoError(t, os.Link("data/LOG", "data/log")) // as if the file system ignored case
	}
	require.NoError(t, s.call("Store", Change{Output: s.dir + "/data", Name: "LOG", Data: []byte("first")}))
	require.ErrorContains(t, s.call("Store", Change{Output: s.dir + "/data", Name: "log"}), "takes it for LOG")
	require.Equal(t, "first", contents(t, "data/LOG"))

	write(t, staged, "a:1/child", "b:2", "z")
	err = s.Close()
	require.ErrorContains(t, err, "a:1 in data: the name is not valid on Windows")
	require.ErrorContains(t, err, "b:2 in data")
	require.NotContains(t, err.Error(), "child")
	require.Equal(t, "z", contents(t, "data/z"))
}

func TestPlatformIsTheDaemons(t *testing.T) {
	e := engine{arch: arm64}
	args, err := e.runArgs("image", "/w", nil)
	require.NoError(t, err)
	require.Contains(t, args, "--platform=linux/arm64")
	err = e.importImage(t.Context(), func(_ context.Context, _ io.Writer, got ...string) error {
		args = got
		return nil
	}, "image", nil)
	require.NoError(t, err)
	require.Subset(t, args, []string{"import", "--platform=linux/arm64"})
}

func TestReportIsOpenedOnTheHost(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	var opened string
	s := attached(t, Job{Browse: func(path string) error {
		opened = path
		return nil
	}})
	staged, err := s.TempReport("a.html")
	require.NoError(t, errors.Join(err, os.WriteFile(staged, []byte("page"), 0o666)))
	require.NoError(t, s.Browse(staged))
	require.Equal(t, filepath.Join(os.TempDir(), "a.html"), opened)
	require.Equal(t, "page", contents(t, opened))
}

func TestHostWritesOnlyOutputs(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	t.Setenv("TMPDIR", dir)
	s := attached(t, Job{Outputs: []string{"out"}})
	require.NoError(t, os.Mkdir("out", 0o777))
	require.Error(t, s.call("Store", Change{Output: s.dir + "/other", Name: "."}))
	require.Error(t, s.call("Store", Change{Output: s.dir + "/out", Name: "../other"}))
	require.NoFileExists(t, "other")
}

func TestStreams(t *testing.T) {
	image := strings.Repeat("x", 2*chunkSize+1)
	docker := func(_ context.Context, w io.Writer, args ...string) error {
		if args[2] == "missing" {
			return errors.New("no such image")
		}
		_, err := io.WriteString(w, image)
		return err
	}
	s := attached(t, Job{In: strings.NewReader("typed"), Docker: docker})
	var out strings.Builder
	require.NoError(t, s.Docker(t.Context(), &out, "image", "save", "kv"))
	require.True(t, out.String() == image)
	require.EqualError(t, s.Docker(t.Context(), &out, "image", "inspect", "missing"), "no such image")
	require.ErrorContains(t, s.Docker(t.Context(), &out, "image", "rm", "kv"), "may not run")
	typed, err := io.ReadAll(s.In)
	require.NoError(t, err)
	require.Equal(t, "typed", string(typed))
}
