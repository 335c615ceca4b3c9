// Package accident tells a program that has crashed by accident from one that has chosen to exit. Stopping is a correct
// response to a failed disk, but dereferencing the nil result of the failed call is a bug.
package accident

import "regexp"

var (
	// runtimeError matches the messages of errors that a language's runtime raises. An explicit panic, a failed
	// assertion and an uncaught I/O error are all ways to stop on purpose.
	runtimeError = regexp.MustCompile(
		// Go
		`(?m)^\s*panic: (runtime error: |interface conversion: |assignment to entry in nil map|` +
			`(send on|close of) (closed|nil) channel|sync: )|^fatal error: |^SIG(BUS|FPE|ILL|SEGV): |` +
			// Rust
			"called `Option::unwrap\\(\\)` on a `None` value|^index out of bounds: |^attempt to .* (overflow|zero)|" +
			// Python and Node.js
			`^(Attribute|Type|Name|UnboundLocal|Index|Key|ZeroDivision|Recursion|Reference)Error\b|` +
			// the JVM
			`\bjava\.lang\.(NullPointer|ClassCast|Arithmetic|\w*IndexOutOfBounds)Exception|` +
			// glibc
			`^(free|malloc|realloc|munmap_chunk)\(\): |^double free or corruption|stack smashing detected`)
)

// InMessage reports whether the message with which a program has ended describes an accident.
func InMessage(text string) bool { return runtimeError.MatchString(text) }

var threadAbort = regexp.MustCompile(
	`\bpanic serving \S+: (.*)|\bthread '.* panicked at|\bException in thread |\bTask exception was never retrieved`)

// ThreadAbort reports whether Go's net/http, Rust, Python or the JVM says in a log line that it has ended one thread.
// value is the argument of a Go panic.
func ThreadAbort(line string) (value string, ok bool) {
	if match := threadAbort.FindStringSubmatch(line); match != nil {
		return match[1], true
	}
	return "", false
}

// Error marks an error as an accident.
type Error struct{ error }

// Mark returns err as an accident.
func Mark(err error) error { return Error{err} }

// Unwrap returns the marked error.
func (e Error) Unwrap() error { return e.error }

// Accidental reports true. The simulator does not put such an exit down to a disk fault.
func (Error) Accidental() bool { return true }
