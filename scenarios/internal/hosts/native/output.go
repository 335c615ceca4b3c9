package native

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/kernel"
	"raftsim/internal/printable"
)

const (
	maxLogLine = 64 << 10
	// keptLines is enough to reach back over a usage text or a dump of all goroutines.
	keptLines  = 4096
	shownLines = 20
)

// Lines splits a program's output into printable lines.
type Lines struct {
	Each    func(line string)
	partial []byte
}

// Add consumes output.
func (l *Lines) Add(p []byte) {
	for part := range bytes.Lines(p) {
		l.partial = append(l.partial, part...)
		if part[len(part)-1] == '\n' || len(l.partial) >= maxLogLine {
			l.Flush()
		}
	}
}

var colorCode = regexp.MustCompile("\x1b\\[[0-9;]*m")

// Flush emits an unfinished line.
func (l *Lines) Flush() {
	line := string(bytes.TrimRight(l.partial, " \r\n"))
	l.partial = l.partial[:0]
	if line != "" {
		l.Each(printable.Text(colorCode.ReplaceAllString(line, "")))
	}
}

// Tail keeps the latest lines of a log.
type Tail struct{ lines []string }

// Add appends a line.
func (t *Tail) Add(line string) {
	if len(t.lines) == 2*keptLines {
		t.lines = slices.Delete(t.lines, 0, keptLines)
	}
	t.lines = append(t.lines, fmt.Sprintf("%.1000s", line))
}

// Contains reports whether one of the lines that String shows matches the pattern.
func (t *Tail) Contains(pattern *regexp.Regexp) bool {
	_, lines := t.excerpt()
	return slices.ContainsFunc(lines, pattern.MatchString)
}

// String returns the last lines.
func (t *Tail) String() string {
	_, lines := t.excerpt()
	return strings.Join(lines, "\n")
}

// fatalLine matches messages that a long stack dump or usage text follows.
var fatalLine = regexp.MustCompile(`^(panic: |fatal error: |flag provided but not defined|invalid value .* for flag|` +
	`Error: unknown flag|thread '.* panicked at|Exception in thread "main")`)

// nodeError matches the message of an uncaught exception in Node.js, whose last line is only its version.
var nodeError = regexp.MustCompile(`^\[?\w*Error\b`)

// excerpt returns the line that most likely explains an exit, and the lines around it.
func (t *Tail) excerpt() (cause string, lines []string) {
	if i := slices.IndexFunc(t.lines, fatalLine.MatchString); i >= 0 {
		return t.lines[i], t.lines[i:min(i+shownLines, len(t.lines))]
	}
	if len(t.lines) == 0 {
		return "", nil
	}
	lines = t.lines[max(0, len(t.lines)-shownLines):]
	cause = lines[len(lines)-1]
	if i := slices.IndexFunc(lines, nodeError.MatchString); i >= 0 && strings.HasPrefix(cause, "Node.js v") {
		cause = lines[i]
	}
	return cause, lines
}

// ExitError reports that a program ended when it should have kept running.
type ExitError struct {
	Program string
	Exit    kernel.Exit
	Output  *Tail
}

// timestamp is removed from messages, so that equal crashes compare equal.
var timestamp = regexp.MustCompile(`\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d[.,\d]*Z? *`)

func (e *ExitError) Error() string {
	cause, _ := e.Output.excerpt()
	cause = cmp.Or(timestamp.ReplaceAllString(cause, ""), "no output")
	return fmt.Sprintf("%s %s: %.300s", e.Program, describeExit(e.Exit), cause)
}

// Stack returns the program's last output.
func (e *ExitError) Stack() string { return e.Output.String() }

func describeExit(e kernel.Exit) string {
	if e.Signal != 0 {
		return fmt.Sprintf("was killed by signal %d", e.Signal)
	}
	return fmt.Sprintf("exited with code %d", e.Code)
}
