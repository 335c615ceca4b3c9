package native

import (
	"regexp"
	"slices"
)

var panicLine = regexp.MustCompile(`^(panic: |fatal error: |thread '.* panicked at)`)

// Panicked reports whether a panic of Go or Rust has ended the program.
func (e *ExitError) Panicked() bool {
	const goPanic, rustPanic = 2, 101
	code := e.Exit.Code
	return (code == goPanic || code == rustPanic) && slices.ContainsFunc(e.Output.lines, panicLine.MatchString)
}
