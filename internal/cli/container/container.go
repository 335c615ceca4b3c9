// Package container runs a command line of raftsim in a Linux container, for hosts that cannot run native programs.
//
// [Run], on the host, starts raftsim's Linux build from an image that holds nothing else. The container has no
// privileges and no network, and sees the user's files read-only. That process calls [Attach], and from then on reaches
// the host only through calls over its standard input and output: for the terminal, for Docker's images, to load and
// store outputs and to open a browser. It exits when that connection closes, so it never outlives the host's process.
package container

import (
	"bytes"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/rpc"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

// The container's own directories. Nothing of the host is mounted on them.
const (
	ownDir   = "/raftsim-container"
	binDir   = ownDir + "/bin"
	cacheDir = ownDir + "/cache"
	tempDir  = ownDir + "/tmp"
	driveDir = ownDir + "/drive"
)

// Exit codes of a command that reports an error, and of a process that a signal has ended.
const exitError, exitInterrupted, exitKilled = 2, 130, 137

// Caller describes how the user started raftsim.
type Caller struct {
	// Typed and Recorded start the program in printed commands, on this machine and on others.
	Typed, Recorded string
	// Color and ColorErr allow color on stdout and stderr, and Live a progress line.
	Color, ColorErr, Live bool
	// Keys is set if stdin is a terminal.
	Keys bool
	// Columns is the width of the terminal.
	Columns int
}

// Docker runs the docker command. Its error is the first line that the command printed.
type Docker func(ctx context.Context, stdout io.Writer, args ...string) error

// Job is a command line, and the parts of the host that it needs. Its paths are the host's.
type Job struct {
	Args   []string
	Caller Caller
	// Inputs are paths that the command line names. Those that exist are mounted, a file with its directory.
	Inputs []string
	// Mounts are further paths, which are mounted alone if they exist.
	Mounts []string
	// Outputs are the only files and directories that the command may write.
	Outputs []string
	// Env has settings that are added to the environment.
	Env []string
	// PathLists replaces variables by lists of paths. An empty list removes the variable.
	PathLists map[string][]string
	// Programs names the commands of this module that the container needs besides raftsim.
	Programs []string

	In       io.Reader
	Out, Err io.Writer
	Docker   Docker
	// Browse opens a file in a browser.
	Browse func(path string) error
	// Source returns the directory of raftsim's source.
	Source func() (string, error)
	// Busy shows a progress line until done is called.
	Busy func(text string) (done func())
}

// Run runs a job, and returns its exit code. Canceling the context interrupts the command, as Ctrl-C does.
func Run(ctx context.Context, job Job) (int, error) {
	e, err := inspectEngine(ctx, job.Docker)
	if err != nil {
		return 0, err
	}
	dir, err := workingDir()
	if err != nil {
		return 0, err
	}
	p := paths{windows: runtime.GOOS == "windows", dir: dir}
	mounts, err := mountsOf(p, job)
	if err != nil {
		return 0, err
	}
	image, err := e.image(ctx, job)
	if err != nil {
		return 0, err
	}
	args, err := e.runArgs(image, p.inside(dir), mounts)
	if err != nil {
		return 0, err
	}
	code, err := newHost(ctx, job, p).serve(exec.Command("docker", args...))
	if errors.Is(err, errNotStarted) {
		return 0, fmt.Errorf("%w\n%s", err, sharingAdvice(mounts, os.TempDir()))
	} else if err != nil {
		return 0, err
	}
	_, err = io.WriteString(job.Err, e.permissionNote(code, runtime.GOOS))
	return code, err
}

var errNotStarted = errors.New("cannot start the container")

// sharingAdvice lists the paths that Docker must be able to mount. Go builds test binaries in the temporary directory.
func sharingAdvice(mounts []mount, temp string) string {
	var sources []string
	for _, m := range mounts {
		sources = append(sources, m.source)
	}
	slices.Sort(sources)
	advice := "Docker must run on this machine, and be allowed to share " + strings.Join(slices.Compact(sources), ", ")
	if real, err := filepath.EvalSymlinks(temp); err == nil {
		temp = real
	}
	isTemporary := func(source string) bool { return within(filepath.ToSlash(source), filepath.ToSlash(temp)) }
	if slices.ContainsFunc(sources, isTemporary) {
		advice += "\nColima shares only the home directory by default; set TMPDIR to a directory inside it"
	}
	return advice
}

// runArgs returns the arguments of the docker command that starts the container.
func (e engine) runArgs(image, dir string, mounts []mount) ([]string, error) {
	args := []string{
		"run", "--rm", "--interactive", "--pull=never", "--log-driver=none", "--network=none", "--read-only",
		"--cap-drop=ALL", "--security-opt=no-new-privileges", "--user=" + e.user(), "--workdir=" + dir,
		"--tmpfs=" + tempDir + ":exec,mode=1777", "--env=" + insideVariable + "=1", "--platform=" + e.arch.Platform(),
		"--mount=type=volume,source=raftsim-cache-" + strings.ReplaceAll(e.user(), ":", "-") + ",target=" + cacheDir,
	}
	if e.selinux { // the alternative would relabel the user's files for good
		args = append(args, "--security-opt=label=disable")
	}
	for _, name := range []string{"GOMAXPROCS", "GOGC", "GOMEMLIMIT", "GODEBUG"} { // read before main starts
		args = append(args, "--env="+name)
	}
	for _, m := range mounts {
		var line strings.Builder
		fields := []string{"type=bind", "source=" + m.source, "target=" + m.target, "readonly"}
		if err := csv.NewWriter(&line).WriteAll([][]string{fields}); err != nil {
			return nil, err
		}
		args = append(args, "--mount="+strings.TrimSuffix(line.String(), "\n"))
	}
	return append(args, image, binDir+"/raftsim"), nil
}

// pipes joins two pipes into a connection.
type pipes struct {
	io.Reader
	io.WriteCloser
}

// serve starts the container, and answers its calls until it ends. Only a code that the command itself has reported is
// a verdict, because Docker has exit codes of its own.
func (h *host) serve(cmd *exec.Cmd) (int, error) {
	server := rpc.NewServer()
	if err := server.RegisterName(service, h); err != nil {
		return 0, err
	}
	requests, stdout := io.Pipe()
	var stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = stdout, &stderr, ownProcessGroup()
	replies, err := cmd.StdinPipe()
	if err != nil {
		return 0, err
	}
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	// A read of the terminal may never return, so the server is not awaited.
	go server.ServeConn(pipes{requests, replies})
	ended := cmd.Wait()
	if err := errors.Join(stdout.Close(), h.close()); err != nil {
		return 0, err
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.started {
		return 0, fmt.Errorf("%w (%v): %s", errNotStarted, ended, strings.TrimSpace(stderr.String()))
	}
	if _, err := h.job.Err.Write(stderr.Bytes()); err != nil {
		return 0, err
	}
	switch {
	case h.code != nil:
		return *h.code, nil
	case h.ctx.Err() != nil:
		return exitInterrupted, nil
	case cmd.ProcessState.ExitCode() == exitKilled:
		return 0, errors.New("the container was killed; if it ran out of memory, give Docker more, or lower --workers")
	}
	return 0, fmt.Errorf("the container ended before the command did (%v)", cmd.ProcessState)
}

// environment returns the variables of the command in the container.
func environment(p paths, own []string, lists map[string][]string) []string {
	env := slices.DeleteFunc(slices.Clone(own), func(setting string) bool {
		name, _, _ := strings.Cut(setting, "=")
		_, replaced := lists[name]
		return replaced
	})
	for _, name := range slices.Sorted(maps.Keys(lists)) {
		var inside []string
		for _, path := range lists[name] {
			inside = append(inside, p.inside(path))
		}
		if inside != nil {
			env = append(env, name+"="+strings.Join(inside, ":"))
		}
	}
	// The last value of a variable counts.
	return append(env, "PATH=/usr/local/bin:/usr/bin:/bin", "PWD="+p.inside(p.dir), "TMPDIR="+tempDir,
		"XDG_CACHE_HOME="+cacheDir)
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
