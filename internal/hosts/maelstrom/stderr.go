package maelstrom

import (
	"bytes"
	"errors"
	"fmt"
	"path"
	"strings"
)

// maxLogLine is the length at which a log line is split.
const maxLogLine = 1 << 16

// stderr keeps the parts of a program's log that can explain its exit.
type stderr struct {
	partial, last []byte
	// message and site describe the latest panic.
	message, site string
	next          panicPart
}

// panicPart is the part of a panic report that is expected next.
type panicPart uint8

const (
	noPanic panicPart = iota
	rustMessage
	goFunction
	goLocation
)

// Stderr takes the program's log output.
func (n *Node) Stderr(p []byte) {
	s := &n.stderr
	for len(p) > 0 {
		chunk := p[:min(len(p), maxLogLine-len(s.partial))]
		line, _, complete := bytes.Cut(chunk, []byte("\n"))
		s.partial = append(s.partial, line...)
		p = p[len(line):]
		if complete {
			p = p[1:]
		} else if len(s.partial) < maxLogLine {
			return
		}
		if n.config.Env.Logging() {
			n.config.Env.Log(n.config.ID.String() + " " + string(s.partial))
		}
		s.endLine()
	}
}

func (s *stderr) endLine() {
	if len(bytes.TrimSpace(s.partial)) > 0 {
		s.scan(s.partial)
		s.last, s.partial = s.partial, s.last
	}
	s.partial = s.partial[:0]
}

// scan follows the panic reports of Go and Rust.
func (s *stderr) scan(line []byte) {
	starts := func(prefix string) bool { return bytes.HasPrefix(line, []byte(prefix)) }
	switch {
	case starts("panic: "), starts("fatal error: "):
		s.message, s.site = short(line), ""
		s.next = goFunction
	case starts("thread '") && bytes.Contains(line, []byte(" panicked at ")):
		_, site, _ := strings.Cut(string(line), " panicked at ")
		s.message, s.site = "panic: "+short([]byte(site)), ""
		s.next = noPanic
		if site, ok := strings.CutSuffix(site, ":"); ok { // since Rust 1.73 the message has its own line
			s.site = path.Base(site)
			s.next = rustMessage
		}
	case s.next == rustMessage:
		s.message = "panic: " + short(line)
		s.next = noPanic
	case s.next == goFunction && bytes.HasSuffix(line, []byte(")")):
		if !starts("runtime.") && !starts("panic(") && !starts("internal/") && !starts("log.") && !starts("sync.") {
			s.next = goLocation
		}
	case s.next == goLocation && starts("\t"):
		location, _, _ := strings.Cut(string(line[1:]), " +0x")
		s.site = path.Base(location)
		s.next = noPanic
	case s.next == goLocation:
		s.next = goFunction
	}
}

// ExitReason returns the panic message of a program that has ended, or else the last line of its log.
func (n *Node) ExitReason() string {
	s := &n.stderr
	s.endLine()
	switch {
	case s.site != "":
		return s.message + " (at " + s.site + ")"
	case s.message != "":
		return s.message
	}
	return short(s.last)
}

// ExitError returns the error with which to halt a node whose program has exited.
func (n *Node) ExitError(code int) error {
	if code == 0 {
		return errors.New("the program exited with code 0; a node must run until it is stopped")
	}
	if reason := n.ExitReason(); reason != "" {
		return fmt.Errorf("the program exited with code %d: %s", code, reason)
	}
	return fmt.Errorf("the program exited with code %d", code)
}
