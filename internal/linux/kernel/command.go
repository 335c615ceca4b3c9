//go:build linux && (amd64 || arm64)

package kernel

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/abi"
	"raftsim/internal/linux/rootfs"
	"raftsim/internal/linux/tracer"
)

// hideRDRAND hides rdrand and rdseed from OpenSSL where cpuid cannot be trapped.
const hideRDRAND = "OPENSSL_ia32cap=~0x4000000000000000:~0x40000"

// oneArena makes glibc serve all threads from the brk area, which has huge pages. Further arenas would have small ones,
// and only help threads that run in parallel.
const oneArena = "MALLOC_ARENA_MAX=1"

var defaultEnv = []string{
	"HOME=" + DataDir, "LANG=C.UTF-8", "PATH=" + rootfs.DefaultPath,
	"TMPDIR=/tmp", "TZ=UTC", "USER=guest", hideRDRAND, oneArena,
}

// Process is a program started by [Host.Start].
type Process struct {
	process *process
	stdin   *pipeEnd
}

// Start loads a program, which begins to run at the next Wake.
func (h *Host) Start(c Command) (*Process, error) {
	if h.closed || h.err != nil {
		return nil, cmp.Or(h.err, os.ErrClosed)
	}
	defer h.enter()()
	p := h.newProcess(inherited{host: h, job: c.Job, cwd: h.fs.Root, umask: 0o022, limits: defaultLimits()})
	p.pgid, p.sid, p.ancestor, p.exited = p.pid, p.pid, p.pid, c.Exited
	p.observed = c.Observed
	p.childFailed = c.ChildFailed
	env, err := p.prepare(&c)
	if err != nil {
		return nil, err
	}
	program, err := p.findProgram(c.Path, env)
	if err == nil {
		err = p.execPath(program, c.Args, env, 0, 0)
	}
	if errors.Is(err, unix.ENOEXEC) {
		err = fmt.Errorf("%w; expected a script with a #! line, or a program that is built for %s", err,
			abi.Native().Platform())
	}
	if err != nil {
		return nil, fmt.Errorf("cannot start %s: %w", c.Path, err)
	}
	h.processes = append(h.processes, p)
	h.creditRequest()
	input := &pipe{}
	p.install(0, h.describe(input.open(true, false), unix.O_RDONLY), false)
	p.install(1, h.describe(&console{output: c.Stdout}, unix.O_WRONLY), false)
	p.install(2, h.describe(&console{output: c.Stderr}, unix.O_WRONLY), false)
	if c.Input != nil {
		p.install(0, h.describe(&console{input: bufio.NewReader(c.Input)}, unix.O_RDONLY), false)
	}
	started := &Process{process: p, stdin: input.open(false, true)}
	if !c.Stdin {
		started.CloseStdin()
	}
	return started, nil
}

// mergeEnv adds settings to the defaults. The last value of a variable wins.
func mergeEnv(defaults, settings []string) []string {
	env := slices.Clone(defaults)
	for _, setting := range settings {
		name, _, _ := strings.Cut(setting, "=")
		env = append(slices.DeleteFunc(env, func(s string) bool { return strings.HasPrefix(s, name+"=") }), setting)
	}
	return env
}

// WriteStdin queues bytes on standard input, without limit. It does nothing once standard input is closed.
func (p *Process) WriteStdin(b []byte) {
	defer p.process.host.enter()()
	if p.stdin != nil && !p.stdin.broken() {
		p.process.host.creditRequest()
		p.stdin.pipe.push(b)
	}
}

// CloseStdin ends standard input.
func (p *Process) CloseStdin() {
	defer p.process.host.enter()()
	if p.stdin != nil {
		p.stdin.close()
		p.stdin = nil
	}
}

// Signal sends a signal to the process. It ignores invalid numbers.
func (p *Process) Signal(signal int) {
	h := p.process.host
	defer h.enter()()
	if signal > 0 && signal <= maxSignal {
		h.at(h.now, func() { p.process.signal(nil, &tracer.Siginfo{Signal: int32(signal), PID: 1}) })
	}
}

// KillSession sends SIGKILL to the process and to its descendants that have not started a session of their own. In an
// image it also ends those, as the end of a container does. It may be called after the process has ended.
func (p *Process) KillSession() {
	h := p.process.host
	defer h.enter()()
	h.at(h.now, func() {
		for _, member := range slices.Clone(h.processes) {
			if member.sid == p.process.pid || h.config.Root != nil && member.ancestor == p.process.pid {
				member.end(exitBy(unix.SIGKILL))
			}
		}
	})
}

// console is a standard stream that connects to Go code. It looks like a pipe that is always ready.
type console struct {
	base
	input  *bufio.Reader
	output func([]byte)
}

func (c *console) poll() uint32 {
	if c.input != nil {
		return unix.POLLIN
	}
	return unix.POLLOUT
}

// read stops after a line, so its result does not depend on how the input arrives in real time.
func (c *console) read(n int, _ bool) (m message, _ error) {
	for c.input != nil && len(m.data) < n && !bytes.HasSuffix(m.data, []byte("\n")) {
		b, err := c.input.ReadByte()
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return m, err
		}
		m.data = append(m.data, b)
	}
	return m, nil
}

func (c *console) write(m *message) (int, error) {
	c.host.observe(m.data)
	if c.output != nil {
		c.output(m.data)
	}
	return len(m.data), nil
}
