package exception

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// maxLines bounds a trace, and maxPreamble the lines before its first frame.
const maxLines, maxPreamble = 200, 8

const pythonHeader = "Traceback (most recent call last):"

// pythonMessage matches the line below the frames, which starts with the exception's class.
var pythonMessage = regexp.MustCompile(`^[\pL_][\pL\w.<>]*(:|$)`)

// announcements are the words with which a runtime introduces an exception that has ended a thread, a task or a
// request's handler.
var announcements = []string{
	"Exception in thread ", "Task exception was never retrieved", "Exception in callback ",
	"Unhandled exception in ", "Exception occurred during processing", "Exception happened during processing",
	"Exception calling application",
}

// Trace collects the lines of one exception.
type Trace struct {
	lines     []string
	announced bool
	// framed is set from the first frame on. awaitsMessage is set until Python has printed the line below its frames.
	framed, awaitsMessage bool
}

// Uncaught returns the text of the trace, or "" if the program may have caught and logged the exception. Python does
// not announce that of its main thread, whose trace starts at the top of the script.
func (t *Trace) Uncaught() string {
	if !t.framed || !t.announced && !strings.HasSuffix(t.lines[1], ", in <module>") {
		return ""
	}
	return strings.Join(t.lines, "\n")
}

// Scanner finds stack traces in the non-empty lines of one stream. The zero value is ready to use.
type Scanner struct{ open *Trace }

// Add consumes a line. If that begins a trace, it returns the trace, which later calls complete.
func (s *Scanner) Add(line string) *Trace {
	announced := strings.Contains(line, "xception ") &&
		slices.ContainsFunc(announcements, func(words string) bool { return strings.Contains(line, words) })
	if !announced && s.open != nil && s.open.add(line) {
		return nil
	}
	s.open = nil
	if announced || line == pythonHeader {
		s.open = &Trace{lines: []string{line}, announced: announced, awaitsMessage: !announced}
	}
	return s.open
}

// add appends a line, and reports whether it belongs to the trace.
func (t *Trace) add(line string) bool {
	switch {
	case len(t.lines) == maxLines:
		return false
	case indented(line):
		t.framed = true
		// Two threads may print their traces at once, so more frames can follow a message.
		t.awaitsMessage = t.awaitsMessage || pythonFrame.MatchString(line)
	case line == pythonHeader && (!t.framed || t.awaitsMessage),
		strings.HasPrefix(line, "During handling of the above"), strings.HasPrefix(line, "The above exception was"):
		t.awaitsMessage = true
	case t.framed && t.awaitsMessage && !pythonMessage.MatchString(line):
		return true // Python prints a trace in pieces, and this one is from another thread
	case t.framed && t.awaitsMessage:
		t.awaitsMessage = false
	case strings.HasPrefix(line, "Caused by: "), !t.framed && len(t.lines) < maxPreamble:
	default:
		return false
	}
	t.lines = append(t.lines, fmt.Sprintf("%.1000s", line))
	return true
}
