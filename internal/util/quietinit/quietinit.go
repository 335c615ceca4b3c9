// Package quietinit drops the warning that Starlark logs, while it is initialized, if it cannot reserve 4 GiB of
// address space. Starlark works without it, and the line would precede the output of every command under ulimit -v.
// Under a limit that would barely fit the reservation, this package prevents it.
//
// Go initializes the packages whose imports are ready in the order of their paths. This package imports less than
// Starlark does, and so comes first. A test in package scripted checks that order.
package quietinit

import (
	"bytes"
	"io"
	"log"
)

type filter struct{ next io.Writer }

func (f filter) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte("Starlark failed to allocate")) {
		return len(line), nil
	}
	return f.next.Write(line)
}

func init() { log.SetOutput(filter{log.Writer()}) }

var restoreLimit = preventReservation()

// Done removes the filter, and restores the limit. Call it once Starlark has been initialized.
func Done() {
	restoreLimit()
	if f, ok := log.Writer().(filter); ok {
		log.SetOutput(f.next)
	}
}
