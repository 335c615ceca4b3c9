package vfs

// Disk is a flat directory of append-only files. An error that wraps [syscall.ENOSPC] reaches the guest as ENOSPC,
// and any other as EIO.
//
// After a power failure, a prefix of the unsynced Create, Rename and Remove calls must have taken effect. The
// unsynced bytes of a file may be missing or damaged in any way.
type Disk interface {
	// List returns all names. It is called only during boot.
	List() ([]string, error)
	// ReadFile returns a file's bytes, which the caller does not modify. It is called only during boot.
	ReadFile(name string) ([]byte, error)
	// Create adds an empty file.
	Create(name string) error
	// Append copies p to the end of a file. On error it may have appended a prefix.
	Append(name string, p []byte) error
	// Truncate shortens a file.
	Truncate(name string, size int64) error
	// Rename renames a file. It is only called for files that were never appended to.
	Rename(from, to string) error
	// Remove deletes a file.
	Remove(name string) error
	// Sync starts to make a file's bytes durable. A later event reports the result under the ticket.
	Sync(name string, ticket uint64)
	// SyncDir is like Sync, for all name changes so far.
	SyncDir(ticket uint64)
}
