// Package fileop describes a node's file operations, and the outcomes that a fault can give them. The same terms apply
// to native programs, WASI programs and the simulator's flat disk.
package fileop

// Kind classifies an operation.
type Kind uint8

// The kinds. Create includes directories and links. Truncate is any explicit change of a file's length or allocation.
const (
	Create Kind = iota
	Write
	Sync
	Rename
	Remove
	Truncate
	Read
	// Open, List and Close apply to the existing files and directories that a program has made. The flat disk has none.
	Open
	List
	Close
	// Kinds is the number of kinds.
	Kinds
)

// Loads reports whether a program needs operations of this kind to find its state.
func (k Kind) Loads() bool { return k == Read || k == Open || k == List }

func (k Kind) String() string {
	return [...]string{"create", "write", "sync", "rename", "remove", "truncate", "read", "open", "list", "close"}[k]
}

// Op is a valid operation that is about to take effect. Loads and stores through a mapping are not operations.
type Op struct {
	Kind Kind
	// Path is the path as the node knows it. For a rename it is the new path.
	Path string
	// Size is the number of bytes of a write or read, or the new length of a truncation. For an open, it is the length
	// of the file.
	Size int
	// Space and Writable, which is set for an open for writing, decide which errors the operation can have.
	Space    Space
	Writable bool
}

// Outcome decides what happens to an operation.
type Outcome uint8

const (
	// Succeed leaves the operation alone.
	Succeed Outcome = iota
	// Fail returns the usual error of [Failures]. It changes nothing, except that an allocation gets half its blocks.
	// A failed sync marks its pages clean, so the next sync succeeds without saving them.
	Fail
	// Short stores the first [ShortCount] bytes of a write, and the next write to the file fails. For a write that
	// cannot be short, and for other operations, it equals Fail.
	Short
	// Yield succeeds, and lets the events that are due run before the program's next system call. A process on the flat
	// disk makes no system calls, and finishes its current event first.
	Yield
	// Stall succeeds, but keeps the calling thread of a native program in the call for its drive's StallTime, while
	// its other threads run. For other processes it equals Succeed.
	Stall
	// NoSpace fails a sync like Fail, with an error that invites a retry.
	NoSpace
	// ReadOnly is the failure of a change after the file system was remounted read-only.
	ReadOnly
)

// Fails reports whether the outcome is an error.
func (o Outcome) Fails() bool { return o == Fail || o == Short || o == NoSpace || o == ReadOnly }

// ShortCount returns how many bytes a short write stores, or 0 if Linux would store all or none.
//
// A file system runs out of space between two blocks. A write within one block is therefore cut only if it appends a
// record that would cross a boundary at another length of the file.
func ShortCount(offset, size, fileSize int64) int64 {
	const block, sector = 4096, 512
	switch boundary := (offset + size - 1) / block * block; {
	case boundary > offset:
		return boundary - offset
	case size == 0 || offset == 0 || offset != fileSize || block%size == 0 && offset%size == 0:
		return 0
	case size%sector == 0: // O_DIRECT transfers whole sectors
		return size / 2 / sector * sector
	}
	return size / 2
}
