package drive

import "raftsim/internal/linux/fileop"

// Errors is the state of a drive's injected errors.
type Errors struct {
	// AsksAtClose makes a close an operation. It is off by default, because a process would have to stop at each.
	AsksAtClose bool
	// LacksSpace marks the kinds whose latest operation has failed with ENOSPC. The drive then reports no free space.
	LacksSpace [fileop.Kinds]bool
	// Unusual is the latest error with a caveat, or the zero value. UnusualPath is its file.
	Unusual     fileop.Failure
	UnusualPath string
}

// Note records an injected error.
func (e *Errors) Note(f fileop.Failure, path string) {
	e.LacksSpace[f.Kind] = f.Errno == fileop.ENOSPC
	if f.Caveat != "" {
		e.Unusual, e.UnusualPath = f, path
	}
}
