package wal

// SyncTicket matches a sync on an [FS] to its completion. The caller chooses it, and must not reuse it within one boot.
type SyncTicket uint64

// FS is a directory of append-only files. No method blocks: a sync completes asynchronously, and the owner of the FS is
// notified with the ticket. A crash may lose or tear unsynced bytes. It may also undo a create, remove or rename until
// the directory is synced.
type FS interface {
	// List returns the sorted file names. Call it only while booting.
	List() ([]string, error)
	// ReadFile returns a file's contents, which the caller must not modify. The FS syncs them first; an FS that cannot
	// guarantee durability must implement [Rewriter]. Call it only while booting.
	ReadFile(name string) ([]byte, error)
	// Create creates and opens an empty file. It fails if the file exists.
	Create(name string) (File, error)
	// Open opens an existing file to append to it.
	Open(name string) (File, error)
	// Remove deletes a file.
	Remove(name string) error
	// Rename renames a file, replacing any existing target.
	Rename(from, to string) error
	// SyncDir starts a sync of the directory.
	SyncDir(t SyncTicket)
}

// Rewriter is an [FS] whose ReadFile may return data that is not on disk. After a failed fsync, Linux marks the dirty
// pages clean, keeps serving them from the page cache, and reports success for later syncs. [Open] rewrites any such
// data before relying on it.
type Rewriter interface {
	// Rewrite rewrites a file from an offset on and waits until the data is durable. Call it only while booting.
	Rewrite(name string, from int64) error
}

// Noter is an [FS] that stores an end marker outside its files. The log records its durable position there, so that
// [Open] can distinguish lost data from a torn tail.
type Noter interface {
	// Note replaces the marker with a copy of p, which has [NoteBytes] bytes. It does not sync, so a crash may restore
	// an earlier marker.
	Note(p []byte)
	// Noted returns the complete marker, or nil if there is none. Call it only while booting.
	Noted() ([]byte, error)
}

// NoteBytes is the size of the end marker.
const NoteBytes = 24

// File is an open file of an [FS].
type File interface {
	// Append appends a copy of the bytes without waiting for the disk.
	Append(p []byte) error
	// Truncate truncates the file to n bytes. n must not exceed its size.
	Truncate(n int64) error
	// Sync starts a sync of the bytes appended so far.
	Sync(t SyncTicket)
	// Close closes the file without syncing it.
	Close() error
}
