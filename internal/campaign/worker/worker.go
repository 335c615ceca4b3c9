// Package worker is the protocol between raftsim and its subprocesses.
//
// The parent starts a program with an environment variable that selects its [Role]. The worker prints a greeting;
// anything it printed earlier is passed on to stderr. The parent then writes one JSON request at a time to the
// worker's stdin and reads one JSON reply from its stdout. The worker exits when its stdin closes. A worker that
// cannot reply exits too, and the parent receives an [ExitError].
package worker

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"time"
)

// Role is a kind of worker. Its value is the environment variable that selects it.
type Role[Request, Reply any] string

const greeting = "raftsim worker ready\n"

// ErrNotServing is wrapped by the error for a program that exits before it starts to serve.
var ErrNotServing = errors.New("the program exited before it started to serve")

// ExitError reports that a worker ended instead of replying.
type ExitError struct {
	// Status is the exit status, such as "exit status 2" or "signal: killed".
	Status string
	// Crash is the Go runtime's crash report up to the end of the first goroutine, if there was one.
	Crash string
}

func (e *ExitError) Error() string {
	return strings.TrimSpace("worker ended: " + e.Status + "\n" + e.Crash)
}

// Client calls one worker process. It starts the process on first use, and again after the process has ended.
// It is not safe for concurrent use.
type Client[Request, Reply any] struct {
	role    Role[Request, Reply]
	command func() *exec.Cmd

	cmd     *exec.Cmd
	stdin   io.WriteCloser
	replies *json.Decoder
	stderr  *crashFilter
}

// Client returns a client whose workers are started from the commands that command returns.
func (r Role[Request, Reply]) Client(command func() *exec.Cmd) *Client[Request, Reply] {
	return &Client[Request, Reply]{role: r, command: command}
}

// Self returns a command that starts this program again.
func Self(args ...string) *exec.Cmd {
	path, err := os.Executable()
	if err != nil {
		path = os.Args[0]
	}
	return exec.Command(path, args...)
}

// Call sends a request and waits for the reply.
func (c *Client[Request, Reply]) Call(request Request) (Reply, error) {
	return c.CallUnless(nil, request)
}

// ErrCanceled reports that a worker was killed because its request was canceled.
var ErrCanceled = errors.New("the request was canceled")

// CallUnless is like Call, but polls canceled, if that is not nil, and kills the worker once it returns an error.
func (c *Client[Request, Reply]) CallUnless(canceled func() error, request Request) (Reply, error) {
	var reply Reply
	text, err := json.Marshal(request)
	if err == nil && c.cmd == nil {
		err = c.start()
	}
	if err != nil {
		return reply, err
	}
	if canceled == nil {
		return c.exchange(text)
	}
	stop := killIf(canceled, c.cmd.Process)
	reply, err = c.exchange(text)
	if killed := stop(); killed {
		c.Close()
		return reply, ErrCanceled
	}
	return reply, err
}

// killIf kills a process once canceled returns an error. stop ends the polling, and reports whether it did.
func killIf(canceled func() error, process *os.Process) (stop func() bool) {
	const interval = 50 * time.Millisecond
	stopped, killed := make(chan struct{}), make(chan bool)
	timer := time.AfterFunc(interval, func() { // most calls are shorter, and need no goroutine
		for canceled() == nil {
			select {
			case <-stopped:
				killed <- false
				return
			case <-time.After(interval):
			}
		}
		killed <- process.Kill() == nil
	})
	return func() bool {
		close(stopped)
		return !timer.Stop() && <-killed
	}
}

// exchange sends an encoded request to the running worker, and reads the reply.
func (c *Client[Request, Reply]) exchange(text []byte) (reply Reply, err error) {
	if _, err := c.stdin.Write(append(text, '\n')); err != nil {
		return reply, c.stop()
	}
	switch err := c.replies.Decode(&reply); {
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return reply, c.stop()
	case err != nil:
		_ = c.cmd.Process.Kill() // it may be blocked on stdout, or have ended already
		c.Close()
		return reply, fmt.Errorf("invalid reply from a worker: %w", err)
	}
	return reply, nil
}

func (c *Client[Request, Reply]) start() error {
	cmd := c.command()
	cmd.Env = append(cmd.Environ(), string(c.role)+"=1")
	c.stderr = &crashFilter{to: os.Stderr}
	cmd.Stderr = c.stderr
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	pipe, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	c.cmd, c.stdin = cmd, stdin
	stdout := bufio.NewReader(pipe)
	for {
		line, err := stdout.ReadString('\n')
		if strings.HasSuffix(line, greeting) {
			c.replies = json.NewDecoder(stdout)
			return nil
		}
		if err != nil {
			return fmt.Errorf("%w (%s)", ErrNotServing, c.stop().Error())
		}
		fmt.Fprint(os.Stderr, line)
	}
}

// Close ends the worker process, if there is one.
func (c *Client[Request, Reply]) Close() {
	if c.cmd != nil {
		_ = c.stop() // no request is waiting for a reply
	}
}

func (c *Client[Request, Reply]) stop() *ExitError {
	_ = c.stdin.Close() // Wait reports what went wrong
	status := "exit status 0"
	if err := c.cmd.Wait(); err != nil {
		status = err.Error()
	}
	c.cmd = nil
	return &ExitError{Status: status, Crash: c.stderr.report()}
}
