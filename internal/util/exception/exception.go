// Package exception reads the stack traces that Python, the JVM and Node.js print for an uncaught exception.
package exception

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Exception is a parsed stack trace.
type Exception struct {
	// Message has the type and the first line of the text.
	Message string
	// Frames starts with the innermost call.
	Frames []Frame
}

// Frame is one call.
type Frame struct {
	Function, File string
	Line           int
	// Text is the source line, if the trace quotes it.
	Text string
}

var (
	pythonFrame = regexp.MustCompile(`^\s+File "(.+)", line (\d+), in (\S+)`)
	jvmFrame    = regexp.MustCompile(`^\s+at (?:\S*/)?([^\s(/]+)\(([^():]+):(\d+)\)`)
	nodeFrame   = regexp.MustCompile(`^\s+at (?:async )?(?:(.+?) \()?(?:file://)?([^()]+):(\d+):\d+\)?(?: \{)?$`)
	// heading matches the message above the frames of the JVM and of Node.js.
	heading = regexp.MustCompile(`^(?:Exception in thread ".*?" |Caused by: )(.*)|^([\w.$]*(?:Error|Exception)\b.*)`)

	libraryFile     = regexp.MustCompile(`/lib(64)?/python\d|/(site|dist)-packages/|^<frozen |^node:|/node_modules/`)
	libraryFunction = regexp.MustCompile(`^(javax?|jdk|sun|com\.sun|kotlinx?|scala|io\.(grpc|netty)|com\.google)\.`)

	codeError       = regexp.MustCompile(`^(Name|UnboundLocal|Reference)Error|^java\.lang\.IllegalMonitorState`)
	connectionError = regexp.MustCompile(
		`(?i)^[\w.$]*(OSError|Connect|Pipe|timeout|EOF|IOException|Socket|Channel|JSON|Incomplete|URLError|Rpc|struct\.)`)
)

// Parse returns the last stack trace in a text, or nil. Of a chain, that is the root cause on the JVM, and the
// exception that was not handled in Python.
func Parse(text string) *Exception {
	var (
		last, open *Exception
		title      string
	)
	for line := range strings.SplitSeq(text, "\n") {
		frame, outermostFirst, ok := parseFrame(line)
		if ok && open == nil {
			open = &Exception{Message: title}
			last = open
		}
		switch {
		case ok && outermostFirst:
			open.Message, open.Frames = "", slices.Insert(open.Frames, 0, frame)
		case ok:
			open.Frames = append(open.Frames, frame)
		case indented(line):
			if open != nil && open.Message == "" && strings.HasPrefix(line, "    ") {
				open.Frames[0].Text = cmp.Or(open.Frames[0].Text, strings.TrimSpace(line))
			}
		default:
			if open != nil {
				open.Message = cmp.Or(open.Message, line)
				open, title = nil, ""
			}
			if m := heading.FindStringSubmatch(line); m != nil {
				title = m[1] + m[2]
			}
		}
	}
	if last == nil || last.Message == "" {
		return nil
	}
	return last
}

func indented(line string) bool { return strings.HasPrefix(line, " ") || strings.HasPrefix(line, "\t") }

func parseFrame(line string) (f Frame, outermostFirst, ok bool) {
	number := ""
	if m := pythonFrame.FindStringSubmatch(line); m != nil {
		f.File, number, f.Function, outermostFirst = m[1], m[2], m[3], true
	} else if m := jvmFrame.FindStringSubmatch(line); m != nil {
		f.Function, f.File, number = m[1], m[2], m[3]
	} else if m := nodeFrame.FindStringSubmatch(line); m != nil {
		f.Function, f.File, number = cmp.Or(m[1], "<anonymous>"), m[2], m[3]
	}
	var err error
	f.Line, err = strconv.Atoi(number)
	return f, outermostFirst, err == nil
}

// Own returns the frames outside the runtime and the usual libraries, or all frames if there are none.
func (e *Exception) Own() []Frame {
	own := slices.DeleteFunc(slices.Clone(e.Frames), func(f Frame) bool {
		return libraryFile.MatchString(f.File) || libraryFunction.MatchString(f.Function)
	})
	if len(own) == 0 {
		return e.Frames
	}
	return own
}

// OfConnection reports whether a broken connection can raise the exception. Many correct servers let that end the
// connection's thread.
func (e *Exception) OfConnection() bool { return connectionError.MatchString(e.Message) }

// OfCode reports whether only the code can be to blame. A wrong type or a null value may come from a request or a
// setting.
func (e *Exception) OfCode() bool { return codeError.MatchString(e.Message) }

// String returns the message and the innermost line of the user's code.
func (e *Exception) String() string {
	f := e.Own()[0]
	return fmt.Sprintf("%.200s (%s:%d)", e.Message, path.Base(f.File), f.Line)
}
