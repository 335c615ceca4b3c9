package native

import (
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/linux/kernel"
	"raftsim/internal/util/accident"
)

var panicLine = regexp.MustCompile(`^(panic: |fatal error: |thread '.* panicked at)`)

// Panicked reports whether a panic of Go or Rust has ended the program.
func (e *ExitError) Panicked() bool {
	const goPanic, rustPanic = 2, 101
	code := e.Exit.Code
	return (code == goPanic || code == rustPanic) && slices.ContainsFunc(e.Output.lines, panicLine.MatchString)
}

// Accidental reports whether the program has crashed, as opposed to choosing to exit. No disk fault excuses that.
func (e *ExitError) Accidental() bool {
	const illegalInstruction, busError, arithmeticError, segmentationFault = 4, 7, 8, 11
	const viaShell = 128 // a shell exits with this plus the signal that has ended its command
	faults := []int{illegalInstruction, busError, arithmeticError, segmentationFault}
	if slices.Contains(faults, e.Exit.Signal) || slices.Contains(faults, e.Exit.Code-viaShell) {
		return true
	}
	cause, lines := e.Output.excerpt()
	if panicLine.MatchString(cause) { // Rust's message, and a panic within a panic of Go, come on the next line
		cause = strings.Join(lines[:min(2, len(lines))], "\n")
	}
	return e.Exit != (kernel.Exit{}) && accident.InMessage(cause)
}

// threadAborts finds the panics and uncaught exceptions in a log that have not ended the process.
type threadAborts struct {
	// accidental is set if the log also has a runtime error, such as a nil dereference.
	seen, accidental bool
}

func (a *threadAborts) add(line string) {
	if value, ok := accident.ThreadAbort(line); ok {
		a.seen, line = true, line+"\npanic: "+value
	}
	a.accidental = a.accidental || a.seen && accident.InMessage(line)
}
