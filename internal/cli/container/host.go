package container

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"golang.org/x/term"
)

// host answers the container's calls, which may be concurrent.
type host struct {
	ctx context.Context
	// interrupt cancels ctx, as Ctrl-C does.
	interrupt context.CancelFunc
	job       Job
	paths     paths
	// session ends with the container. Unlike ctx, it outlasts an interrupt.
	session context.Context
	end     context.CancelFunc

	mu      sync.Mutex
	started bool
	code    *int
	streams []io.Reader
	// cooked is the terminal's earlier state while it is raw.
	cooked *term.State

	filesMu sync.Mutex
	// claimed has the output files that the container has loaded or created, by their paths in the container.
	claimed map[string]bool
	// written has the names that were stored below each output.
	written map[string]map[string]bool
}

func newHost(ctx context.Context, job Job, p paths) *host {
	h := &host{
		job: job, paths: p, streams: []io.Reader{job.In},
		claimed: map[string]bool{}, written: map[string]map[string]bool{},
	}
	h.ctx, h.interrupt = context.WithCancel(ctx)
	h.session, h.end = context.WithCancel(context.WithoutCancel(ctx))
	return h
}

func (h *host) close() error {
	h.end()
	return h.Raw(false, nil)
}

// Start returns the command.
func (h *host) Start(_ None, s *Start) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.started = true
	*s = Start{
		Args:   h.paths.args(h.job.Args, slices.Concat(existing(h.job.Inputs), h.job.Outputs)),
		Env:    environment(h.paths, append(os.Environ(), h.job.Env...), h.job.PathLists),
		Caller: h.job.Caller, TempDir: h.paths.absolute(os.TempDir()), Outputs: map[string]bool{},
	}
	for _, name := range h.job.Outputs {
		s.Outputs[h.paths.absolute(name)] = exists(filepath.Dir(filepath.Clean(name)))
	}
	return nil
}

// Interrupted returns at the user's interrupt.
func (h *host) Interrupted(None, *None) error {
	select {
	case <-h.ctx.Done():
		return nil
	case <-h.session.Done():
		return h.session.Err()
	}
}

// Exit records the command's exit code.
func (h *host) Exit(code int, _ *None) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.code = &code
	return nil
}

// Print writes to stdout or stderr.
func (h *host) Print(t Text, _ *None) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	to := h.job.Out
	if t.Stderr {
		to = h.job.Err
	}
	_, err := to.Write(t.Data)
	return err
}

// Read returns the next part of a stream.
func (h *host) Read(stream int, c *Chunk) error {
	h.mu.Lock()
	streams := h.streams
	h.mu.Unlock()
	if stream < 0 || stream >= len(streams) {
		return fmt.Errorf("there is no stream %d", stream)
	}
	data, least := make([]byte, chunkSize), chunkSize
	if stream == 0 {
		least = 1 // the user may be typing
	}
	n, err := io.ReadAtLeast(streams[stream], data, least)
	c.Data, c.End = data[:n], errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
	if c.End {
		return nil
	}
	return err
}

// Raw switches the terminal between single keys and lines.
func (h *host) Raw(raw bool, _ *None) (err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	switch tty, ok := h.job.In.(*os.File); {
	case raw == (h.cooked != nil):
	case !ok:
		err = errors.New("the input is no terminal")
	case raw:
		h.cooked, err = term.MakeRaw(int(tty.Fd()))
	default:
		h.cooked, err = nil, term.Restore(int(tty.Fd()), h.cooked)
	}
	return err
}

// Docker starts a command that only reads from the daemon, and returns the stream of its output.
func (h *host) Docker(args []string, stream *int) error {
	readsImage := len(args) == 3 && args[0] == "image" && (args[1] == "inspect" || args[1] == "save") &&
		!strings.HasPrefix(args[2], "-")
	if !readsImage && !slices.Equal(args, []string{"version"}) {
		return fmt.Errorf("the container may not run docker %s", strings.Join(args, " "))
	}
	r, w := io.Pipe()
	context.AfterFunc(h.session, func() { r.CloseWithError(h.session.Err()) })
	go func() { w.CloseWithError(h.job.Docker(h.session, w, args...)) }()
	h.mu.Lock()
	defer h.mu.Unlock()
	*stream, h.streams = len(h.streams), append(h.streams, r)
	return nil
}

// Browse opens an output in a browser.
func (h *host) Browse(output string, _ *None) error {
	name, err := h.output(output)
	if err != nil {
		return err
	}
	return h.job.Browse(name)
}
