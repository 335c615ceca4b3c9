package native

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"raftsim/internal/linux/kernel"
	"raftsim/internal/model/assertion"
	"raftsim/internal/model/capability"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// maxOutput bounds the bytes that a command writes to standard output and standard error.
const maxOutput = 256 << 20

// Command is a program that runs alone on one host. It may run with several seeds concurrently.
type Command struct {
	// Env is the environment, without PWD.
	Env []string
	// Input returns standard input from its start.
	Input func() io.Reader
	// KeepFiles asks for [Outcome].Files.
	KeepFiles bool
	// Calls, if set, receives a trace of the system calls of [Command.Run].
	Calls io.Writer

	programs *Programs
	args     []string
	dir      string // as the guest sees it
}

// NewCommand locates a program that runs in the real directory dir, which is read-only for it.
func NewCommand(dir string, args []string) (*Command, error) {
	programs, err := NewPrograms("")
	if err != nil {
		return nil, err
	}
	resolved, err := programs.Resolve(args[:1])
	if err != nil {
		return nil, err
	}
	project := findProject(dir)
	if project != "" {
		programs.mounts[projectDir] = string(project)
	}
	for i, file := range resolved {
		resolved[i] = project.guestPath(file)
	}
	return &Command{programs: programs, args: append(resolved, args[1:]...), dir: project.guestPath(dir)}, nil
}

// Outcome is the result of one run of a [Command].
type Outcome struct {
	kernel.Exit
	// Deadlocked is set if all threads wait without a timeout.
	Deadlocked bool
	// Unsupported lists the unimplemented system calls that the program tried.
	Unsupported []string
	Lasted      time.Duration
	// Digest is a hash of the program's output and file writes.
	Digest uint64
	// Files holds the files that the program left in [kernel.DataDir], by relative path.
	Files map[string][]byte
	// Assertions holds the outcomes of all assertions, and Failed the first evaluation of each that failed.
	Assertions assertion.Summary
	Failed     []assertion.Event
	// Warning, if set, describes output that was ignored, or a program that busy-waits.
	Warning string
}

// Run runs the command. An error is a limit of the simulator and says nothing about the program's correctness.
func (c *Command) Run(ctx context.Context, seed uint64, stdout, stderr io.Writer) (Outcome, error) {
	return c.run(ctx, seed, stdout, stderr, kernel.Options{Trace: c.Calls, TraceDetails: true})
}

func (c *Command) run(
	ctx context.Context, seed uint64, stdout, stderr io.Writer, options kernel.Options,
) (o Outcome, err error) {
	machine, err := newMachine(options)
	if err != nil {
		return o, err
	}
	defer func() { err = errors.Join(err, machine.Close()) }()
	env := newLoneEnv(seed)
	var ledger assertion.Ledger
	config := kernel.Config{Name: "n1", Addr: Addr(1), Mounts: c.programs.mounts, Stalls: stalls()}
	config.Consulted = c.programs.consult
	config.Busy = func(loop kernel.BusyLoop) { o.Warning = cmp.Or(o.Warning, loop.String()) }
	config.Unrecognized = func(warning string) { o.Warning = cmp.Or(o.Warning, warning) }
	host, err := bootReporting(machine, env, config, &ledger, raftdef.None, func(text string) { o.Warning = text })
	if err != nil {
		return o, err
	}
	var output outputLimit
	exited := false
	_, err = host.Start(kernel.Command{
		Path: c.args[0], Args: c.args, Env: append(slices.Clip(c.Env), "PWD="+c.dir), Dir: c.dir, Input: c.Input(),
		Stdout: output.to(stdout), Stderr: output.to(stderr),
		Exited: func(exit kernel.Exit) { o.Exit, exited = exit, true },
	})
	for err == nil && !exited && env.advance() {
		host.Wake()
		err = errors.Join(host.Err(), output.err, ctx.Err())
	}
	o.Assertions, o.Failed = ledger.Summary(), ledger.Failures()
	o.Deadlocked = !exited && err == nil
	o.Unsupported, o.Lasted, o.Digest = host.Unsupported(), env.now, host.Digest()
	if err == nil && c.KeepFiles {
		o.Files, err = readFiles(host)
	}
	return o, err
}

// Verify repeats a run that began at a real time. If the outcome differs, it returns an error with the real files that
// have changed since, or else with the first system call that differs.
func (c *Command) Verify(ctx context.Context, seed uint64, first Outcome, began time.Time) error {
	again, err := c.run(ctx, seed, io.Discard, io.Discard, kernel.Options{})
	if err != nil || again.Digest == first.Digest && again.Exit == first.Exit && again.Lasted == first.Lasted {
		return err
	}
	if changes := capability.DescribeChanges(&c.programs.Files, began); changes != "" {
		return fmt.Errorf("seed %d does not repeat: %s", seed, changes)
	}
	var traces [2][]string
	for i := range traces {
		var trace strings.Builder
		if _, err := c.run(ctx, seed, io.Discard, io.Discard, kernel.Options{Trace: &trace}); err != nil {
			return err
		}
		traces[i] = strings.Split(trace.String(), "\n")
	}
	err = fmt.Errorf("seed %d does not repeat: the program depends on something that raftsim does not control", seed)
	for i := range min(len(traces[0]), len(traces[1])) {
		if a, b := traces[0][i], traces[1][i]; a != b {
			return fmt.Errorf("%w\n  first run:  %s\n  second run: %s", err, a, b)
		}
	}
	return err
}

func readFiles(host *kernel.Host) (map[string][]byte, error) {
	scratch, err := os.MkdirTemp("", "raftsim-")
	if err != nil {
		return nil, err
	}
	files, dir := map[string][]byte{}, filepath.Join(scratch, "data")
	if err = host.Export(dir); err == nil {
		err = fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
			if err == nil && entry.Type().IsRegular() {
				files[name], err = os.ReadFile(filepath.Join(dir, name))
			}
			return err
		})
	}
	return files, errors.Join(err, os.RemoveAll(scratch))
}

// outputLimit forwards output until a write fails or the total exceeds maxOutput.
type outputLimit struct {
	total int
	err   error
}

func (l *outputLimit) to(w io.Writer) func([]byte) {
	return func(p []byte) {
		if l.total += len(p); l.total > maxOutput {
			l.err = fmt.Errorf("more than %d MiB of output", maxOutput>>20)
		}
		if l.err == nil {
			_, l.err = w.Write(p)
		}
	}
}

// loneEnv is the environment of a host without peers, whose only event is its timer.
type loneEnv struct {
	seed      uint64
	streams   map[string]*sim.Stream
	now, wake time.Duration
	armed     bool
}

func newLoneEnv(seed uint64) *loneEnv { return &loneEnv{seed: seed, streams: map[string]*sim.Stream{}} }

func (e *loneEnv) Now() time.Duration        { return e.now }
func (e *loneEnv) SetTimer(at time.Duration) { e.wake, e.armed = at, true }
func (*loneEnv) Send(*kernel.Packet)         {}

func (e *loneEnv) Draw(purpose string, n uint64) uint64 {
	if e.streams[purpose] == nil {
		e.streams[purpose] = sim.NewStream(e.seed, purpose)
	}
	return e.streams[purpose].Below(n)
}

// advance moves the clock to the timer and reports whether it was armed.
func (e *loneEnv) advance() bool {
	armed := e.armed
	e.now, e.armed = max(e.now, e.wake), false
	return armed
}
