package worker

import (
	"bytes"
	"io"
	"regexp"
	"strings"
)

// crashFilter forwards a worker's stderr, but retains the Go runtime's crash report.
type crashFilter struct {
	to      io.Writer
	partial []byte
	crash   []byte
}

// maxCrash bounds the retained report. The reason and the crashing goroutine come first.
const maxCrash = 8 << 10

var crashStart = regexp.MustCompile(`^(fatal error: |runtime(/cgo)?: |panic: |unexpected fault address |SIG[A-Z]+: )`)

func (f *crashFilter) Write(b []byte) (int, error) {
	for part := range bytes.Lines(b) {
		f.partial = append(f.partial, part...)
		if part[len(part)-1] != '\n' {
			break
		}
		if f.crash == nil && !crashStart.Match(f.partial) {
			_, _ = f.to.Write(f.partial) // a closed stderr must not fail the run
		} else if len(f.crash) < maxCrash {
			f.crash = append(f.crash, f.partial...)
		}
		f.partial = f.partial[:0]
	}
	return len(b), nil
}

// report returns the crash report up to the end of the first goroutine, which is the one that crashed.
func (f *crashFilter) report() string {
	reason, stacks, ok := strings.Cut(string(f.crash), "\ngoroutine ")
	if !ok {
		return reason
	}
	first, _, _ := strings.Cut(stacks, "\n\n")
	return reason + "\ngoroutine " + first
}
