package container

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/rpc"
	"os"
	"path"
	"strings"
	"sync"
	"time"
)

// storeInterval bounds the results that a killed campaign loses.
const storeInterval = 2 * time.Second

// Session is the container's connection to the host.
type Session struct {
	Start
	In       io.Reader
	Out, Err io.Writer

	client *rpc.Client
	// dir is the working directory, and stage the directory in which outputs are written.
	dir, stage string
	stop       context.CancelFunc

	mu      sync.Mutex
	outputs []*output
}

// Inside reports whether [Run] has started this process.
func Inside() bool { return os.Getenv(insideVariable) != "" }

// Attach connects the process to the host, and gives it the host's environment and interrupts.
func Attach() (*Session, error) {
	s, err := connect(pipes{os.Stdin, os.Stdout}, tempDir)
	if err != nil {
		return nil, err
	}
	os.Stdout = os.Stderr // nothing else may write to the connection
	os.Clearenv()
	for _, setting := range s.Env {
		if name, value, _ := strings.Cut(setting, "="); name != "" { // Windows has variables such as =C:
			if err := os.Setenv(name, value); err != nil {
				return nil, fmt.Errorf("the variable %s: %w", name, err)
			}
		}
	}
	self, err := os.FindProcess(os.Getpid())
	if err != nil {
		return nil, err
	}
	go func() {
		if s.call("Interrupted", None(false)) != nil || self.Signal(os.Interrupt) != nil {
			os.Exit(exitInterrupted)
		}
		// A second Ctrl-C ends the host's process, which the next call shows.
		for range time.Tick(storeInterval / 10) {
			if s.call("Interrupted", None(false)) != nil {
				os.Exit(exitInterrupted)
			}
		}
	}()
	return s, nil
}

func connect(conn io.ReadWriteCloser, stage string) (_ *Session, err error) {
	s := &Session{client: rpc.NewClient(conn), stage: stage}
	if err := s.client.Call(service+".Start", None(false), &s.Start); err != nil {
		return nil, fmt.Errorf("the Linux build does not match the host's raftsim (%w); install both from one release", err)
	}
	if s.dir, err = os.Getwd(); err != nil {
		return nil, err
	}
	s.In, s.Out, s.Err = &stream{session: s}, printer{s, false}, printer{s, true}
	ctx, stop := context.WithCancel(context.Background())
	s.stop = stop
	go func() {
		for range time.Tick(storeInterval) {
			if ctx.Err() != nil {
				return
			}
			_ = s.store() // a change that fails is tried again, and Close reports it
		}
	}()
	return s, nil
}

func (s *Session) call(method string, argument any) error {
	return s.client.Call(service+"."+method, argument, new(None))
}

// Close stores the outputs on the host.
func (s *Session) Close() error {
	s.stop()
	if err := s.store(); err != nil {
		return fmt.Errorf("cannot write results: %w", err)
	}
	return nil
}

// Exit reports the command's exit code.
func (s *Session) Exit(code int) error { return s.call("Exit", code) }

// Raw switches the user's terminal between single keys and lines.
func (s *Session) Raw(raw bool) error { return s.call("Raw", raw) }

// Docker runs docker version, docker image inspect or docker image save on the host.
func (s *Session) Docker(ctx context.Context, stdout io.Writer, args ...string) error {
	output := &stream{session: s, interrupt: ctx.Done()}
	if err := s.client.Call(service+".Docker", args, &output.id); err != nil {
		return err
	}
	_, err := io.Copy(stdout, output)
	return err
}

// TempReport returns the path at which to write an HTML file into the host's temporary directory.
func (s *Session) TempReport(name string) (string, error) {
	return s.add(path.Join(s.TempDir, name), true, false)
}

// Browse stores a file that [Session.Output] or [Session.TempReport] has named, and opens it in the host's browser.
func (s *Session) Browse(staged string) error {
	if err := s.store(); err != nil {
		return err
	}
	for _, o := range s.staged() {
		if o.staged == staged {
			return s.call("Browse", o.absolute)
		}
	}
	return fmt.Errorf("%s is not an output of this command", staged)
}

// shown replaces the container's own paths in a text by those that the user knows.
func (s *Session) shown(text []byte) []byte {
	if !bytes.Contains(text, []byte(s.stage)) && !bytes.Contains(text, []byte(driveDir)) {
		return text
	}
	for _, o := range s.staged() {
		text = bytes.ReplaceAll(text, []byte(o.prefix), []byte(o.lead))
	}
	return outside(text)
}

// printer writes to the host's stdout or stderr. A write returns when it is done there, which keeps the two in order.
type printer struct {
	session *Session
	stderr  bool
}

func (p printer) Write(data []byte) (int, error) {
	if err := p.session.call("Print", Text{p.stderr, p.session.shown(data)}); err != nil {
		return 0, err
	}
	return len(data), nil
}

// stream reads a stream of the host, and asks for data only when it is needed.
type stream struct {
	session   *Session
	id        int
	interrupt <-chan struct{}
	last      Chunk
}

func (s *stream) Read(p []byte) (int, error) {
	for len(s.last.Data) == 0 {
		if s.last.End {
			return 0, io.EOF
		}
		var next Chunk
		select {
		case call := <-s.session.client.Go(service+".Read", s.id, &next, nil).Done:
			if call.Error != nil {
				return 0, call.Error
			}
			s.last = next
		case <-s.interrupt:
			return 0, errors.New("the daemon does not answer")
		}
	}
	n := copy(p, s.last.Data)
	s.last.Data = s.last.Data[n:]
	return n, nil
}
