package kernel

// FileOp is a kind of operation on a file or directory.
type FileOp uint8

// The operations that [Host.WatchFiles] reports.
const (
	// FileCreate is a new name.
	FileCreate FileOp = iota + 1
	// FileWrite is a write or a change of length. Stores to a mapping are not seen.
	FileWrite
	// FileSync is the end of fsync, fdatasync, msync or a synchronous write, before the program learns the result.
	FileSync
	FileRename
	FileRemove
)

// FileEvent is an operation on a file or directory.
type FileEvent struct {
	Op FileOp
	// Path is absolute. For a rename it is the new path, and OldPath is set too.
	Path, OldPath string
}
