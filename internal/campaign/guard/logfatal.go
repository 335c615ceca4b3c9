package guard

import (
	"io"
	"log"
	"regexp"
	"runtime"
	"strings"
	"sync"
)

// fatalWriter is the output of the standard logger. It turns a log.Fatal within a run into a panic before the process
// exits, so that the failure is explained and shrunk like any other.
type fatalWriter struct{ io.Writer }

var (
	intercepting sync.Mutex
	timestamp    = regexp.MustCompile(`(\d{4}/\d\d/\d\d |\d\d:\d\d:\d\d(\.\d+)? )+`)
)

func interceptLogFatal() {
	intercepting.Lock()
	defer intercepting.Unlock()
	if _, done := log.Writer().(fatalWriter); !done {
		log.SetOutput(fatalWriter{log.Writer()})
	}
}

func (w fatalWriter) Write(line []byte) (int, error) {
	if fatalInRun() {
		panic("log.Fatal: " + strings.TrimSpace(timestamp.ReplaceAllString(string(line), "")))
	}
	return w.Writer.Write(line)
}

// fatalInRun reports whether the caller of Write is log.Fatal, below code of raftsim that recovers from panics.
func fatalInRun() bool {
	var callers [128]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(3, callers[:])])
	for fatal, more := false, true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		switch name := frame.Function; {
		case strings.HasPrefix(name, "log."):
			fatal = fatal || strings.Contains(name, ".Fatal")
		case !fatal:
			return false
		case strings.HasPrefix(name, "raftsim/internal/engine/"):
			return true
		}
	}
	return false
}
