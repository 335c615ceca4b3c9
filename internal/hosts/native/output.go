package native

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/linux/kernel"
	"raftsim/internal/util/printable"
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

// TailOf returns the latest lines of some output.
func TailOf(output []byte) *Tail {
	t := &Tail{}
	lines := Lines{Each: t.Add}
	lines.Add(output)
	lines.Flush()
	return t
}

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
	`Error: unknown flag|thread '.* panicked at|Exception in thread "main"|` +
	`SIG(ABRT|BUS|FPE|ILL|SEGV): |.*:\d+: .*: Assertion .* failed\.$)`)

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
	start := max(0, len(t.lines)-shownLines)
	if i := errorBeforeUsage(t.lines); i >= 0 {
		start = min(start, i)
		return t.lines[i], t.lines[start:min(start+shownLines, len(t.lines))]
	}
	lines = t.lines[start:]
	cause = lines[len(lines)-1]
	if i := slices.IndexFunc(lines, nodeError.MatchString); i >= 0 && strings.HasPrefix(cause, "Node.js v") {
		cause = lines[i]
	}
	// A JVM server logs its fatal exception, and often ends with lines that are the same for every exception.
	if exception, following := rootException(t.lines); exception != "" && following == 0 {
		cause = exception
	} else if exception != "" {
		cause += ", after " + exception
	}
	return cause, lines
}

// usageLine matches the lines of Cobra's usage text: headings, their indented entries and a final hint.
var usageLine = regexp.MustCompile(`^(\s|[A-Z][\w ]*:$|Use ".*" for more information)`)

// errorBeforeUsage returns the index of an error that only a usage text follows, or -1. By default, Cobra prints that
// text after any error of a command.
func errorBeforeUsage(lines []string) int {
	start := len(lines)
	for start > 0 && usageLine.MatchString(lines[start-1]) {
		start--
	}
	if start > 0 && start < len(lines) && lines[start] == "Usage:" && strings.HasPrefix(lines[start-1], "Error: ") {
		return start - 1
	}
	return -1
}

var (
	jvmFrame     = regexp.MustCompile(`^\s+(at [\w$./@<>-]+\(.*\)|\.\.\. \d+ (more|common frames omitted))`)
	jvmException = regexp.MustCompile(`^(?:Caused by: |Exception in thread ".*?" )?((?:\w+\.)+[A-Z][\w$]*(?:: .*)?)$`)
)

// rootException returns the innermost cause of a JVM stack trace at the end of a log, or "" if there is none. It also
// returns the number of lines that follow the trace.
func rootException(lines []string) (exception string, following int) {
	const maxFollowing = 3
	for ; following <= maxFollowing && following < len(lines); following++ {
		end := len(lines) - 1 - following
		if !jvmFrame.MatchString(lines[end]) {
			continue
		}
		for _, line := range slices.Backward(lines[:end]) {
			if m := jvmException.FindStringSubmatch(line); m != nil {
				return m[1], following
			}
		}
	}
	return "", 0
}

// ExitError reports that a program ended when it should have kept running.
type ExitError struct {
	Program string
	Exit    kernel.Exit
	Output  *Tail
}

// timestamp is removed from messages, so that equal crashes compare equal.
var timestamp = regexp.MustCompile(`\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d[.,\d]*Z? *`)

// harnessPrefix starts the lines that raftsim's harness prints within a lab's program.
const harnessPrefix = "[lab] "

// ownOutput returns the output without those lines.
func (e *ExitError) ownOutput() *Tail {
	ofHarness := func(line string) bool { return strings.HasPrefix(line, harnessPrefix) }
	return &Tail{lines: slices.DeleteFunc(slices.Clone(e.Output.lines), ofHarness)}
}

func (e *ExitError) Error() string { return e.quoting(e.ownOutput()) }

func (e *ExitError) quoting(output *Tail) string {
	cause, _ := output.excerpt()
	cause = cmp.Or(timestamp.ReplaceAllString(cause, ""), "no output")
	return fmt.Sprintf("%s %s: %.300s", e.Program, describeExit(e.Exit), cause)
}

// Stack returns the program's last output.
func (e *ExitError) Stack() string { return e.ownOutput().String() }

func describeExit(e kernel.Exit) string {
	if e.Signal != 0 {
		return fmt.Sprintf("was killed by signal %d", e.Signal)
	}
	return fmt.Sprintf("exited with code %d", e.Code)
}
