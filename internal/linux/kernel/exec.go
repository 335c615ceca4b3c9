//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/kernel/vfs"
	"raftsim/internal/linux/tracer"
)

const maxInterpreters = 4

// exec replaces the process's image. All state that survives exec lives in the model, so it starts a new real process
// and then kills the old one.
func (p *process) exec(n *vfs.Inode, name string, argv, env []string, mask sigset, depth int) error {
	h := p.host
	switch {
	case depth > maxInterpreters:
		return unix.ELOOP
	case !n.Is(vfs.TypeRegular) || n.Mode&0o111 == 0:
		return unix.EACCES
	case h.writes(n):
		return unix.ETXTBSY
	case len(argv) == 0:
		argv = []string{name}
	}
	if err := n.Open(); err != nil {
		return err
	}
	defer func() { h.fail(n.Release()) }()
	h.closeWritable(n)
	head := make([]byte, 256)
	size, err := n.Read(head, 0)
	if err != nil {
		return err
	}
	if words := interpreter(string(head[:size])); words != nil {
		if err := p.execPath(words[0], slices.Concat(words, []string{name}, argv[1:]), env, mask, depth+1); err != nil {
			return fmt.Errorf("interpreter %q: %w", words[0], err)
		}
		return nil
	}
	user := p.afterExec(n)
	tracee, err := p.startProgram(n, tracer.Program{
		Args: argv, Env: env, User: uint64(user.uid.effective), Group: uint64(user.gid.effective),
	})
	if errors.Is(err, tracer.ErrRefused) {
		err = fmt.Errorf("%w: %w", ErrUnavailable, err)
		h.fail(err)
	}
	if err != nil {
		return h.noteShortage(err)
	}
	if p.real != nil {
		p.dropImage()
	}
	p.real, p.memory, p.locksTrapped = tracee.Process, &addressSpace{}, false
	p.exe, p.exePath, p.argv, p.credentials = n, n.Path(), argv, user
	for s, action := range p.actions {
		if action.Handler != handlerIgnore {
			p.actions[s] = tracer.Action{}
		}
	}
	for fd, slot := range p.fds {
		if slot.closeOnExec {
			p.closeFD(fd)
		}
	}
	p.addThread(tracee, p.pid, mask)
	return nil
}

// startProgram starts a real process for an open ELF file.
func (p *process) startProgram(n *vfs.Inode, program tracer.Program) (_ *tracer.Thread, err error) {
	h := p.host
	if program.File, err = executableFile(n); err != nil {
		return nil, err
	}
	loader, err := p.openLoader(program.File)
	if err != nil {
		return nil, err
	}
	if loader != nil {
		defer func() { h.fail(loader.Release()) }()
		h.closeWritable(loader)
		if program.Loader, err = executableFile(loader); err != nil {
			return nil, err
		}
	}
	// The file only adds a source line to a report, so a program that can no longer be read gets an address instead.
	program.Reopen = func(use func(*os.File)) {
		if err := n.Open(); err != nil {
			return
		}
		if file, err := executableFile(n); err == nil {
			use(file)
		}
		h.fail(n.Release())
	}
	program.Random = [16]byte(h.randomBytes(16))
	program.TLSSecret, program.Observer = h.config.TLSSecret, p.observer(n.Path())
	if warn, name := h.config.Unrecognized, path.Base(n.Path()); warn != nil {
		program.Unrecognized = func(consequence string) { warn(name + ": " + consequence) }
	}
	return h.machine.tracer.Start(program)
}

// noteShortage stops the host if a real operation failed for lack of resources. A guest that saw such an error would
// fail through no fault of its own.
func (h *Host) noteShortage(err error) error {
	switch unix.Errno(-status(err)) {
	case unix.EMFILE, unix.ENFILE, unix.ENOMEM, unix.EAGAIN:
		h.fail(fmt.Errorf("the real machine is out of resources: %w", err))
	}
	return err
}

// interpreter returns the program and the optional argument of a #! line, or nil.
func interpreter(head string) []string {
	line, _, _ := strings.Cut(strings.TrimPrefix(head, "\ufeff"), "\n")
	line, ok := strings.CutPrefix(line, "#!")
	if line = strings.TrimSpace(line); !ok || line == "" {
		return nil
	}
	if i := strings.IndexAny(line, " \t"); i >= 0 {
		return []string{line[:i], strings.TrimSpace(line[i:])}
	}
	return []string{line}
}

func (p *process) execPath(name string, argv, env []string, mask sigset, depth int) error {
	n, err := p.lookup(name)
	if err != nil {
		return err
	}
	return p.exec(n, name, argv, env, mask, depth)
}

func sysExecveat(t *thread) int64 {
	n := t.inodeAt(0, t.arg(4))
	name := cmp.Or(t.readString(t.args[1]), n.Path())
	check(t.exec(n, name, t.readStrings(t.args[2]), t.readStrings(t.args[3]), t.mask, 0))
	t.threads[0].priority, t.undumpable = t.priority, false
	return 0
}
