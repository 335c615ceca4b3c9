package failure

import "time"

// Storage relates a node's missing state to the history of its files. Several bugs end in the same forgotten entry, and
// only this history tells them apart.
type Storage struct {
	// Message is the event, at the time MessageAt, in which the node sent the message that it has forgotten. Boot is an
	// event before that process started and not before the previous one ended.
	Message   uint64        `json:"message,omitzero"`
	MessageAt time.Duration `json:"message_at_ns,omitzero"`
	Boot      uint64        `json:"boot,omitzero"`
	// Crash is the first power failure whose losses are suspected, or 0.
	Crash uint64 `json:"crash,omitzero"`
	// Class is part of the failure's group. Evidence is a clause with the observation behind it, which is no proof.
	Class    StorageClass `json:"class,omitzero"`
	Evidence string       `json:"evidence,omitzero"`
}

// StorageClass says what happened to a node's files around a message that it has forgotten. It is "" if unknown.
type StorageClass string

const (
	// AfterFileError means that a file operation has failed.
	AfterFileError StorageClass = "file-error"
	// AfterTornWrite means that the node has written behind a torn write.
	AfterTornWrite StorageClass = "torn-write"
	// UnsyncedData and UnsyncedName mean that a power failure has undone changes from before the message: any to the
	// contents of files, or only to their names.
	UnsyncedData StorageClass = "unsynced-data"
	UnsyncedName StorageClass = "unsynced-name"
	// NotRecovered means that every change from before the message has survived.
	NotRecovered StorageClass = "not-recovered"
	// KeptConflict means that no change was lost either, and that the message accepted a snapshot whose conflicting
	// entries the node still has. A restart need not have come between.
	KeptConflict StorageClass = "conflict-kept"
)

// Unsynced reports whether a change from before the message was lost.
func (c StorageClass) Unsynced() bool { return c == UnsyncedData || c == UnsyncedName }

// Remedy returns the usual fix, for a failure that has been shown to need the class's fault.
func (c StorageClass) Remedy() string {
	switch c {
	case AfterFileError:
		return "check the result of every file operation, and exit if the state cannot be saved or read"
	case KeptConflict:
		return "discard the log unless it has the snapshot's last index and term, and save both before replying"
	case AfterTornWrite:
		return "at start-up, truncate the file after its last intact record"
	case UnsyncedData:
		return "sync the file before replying and before renaming it; a new or renamed file also needs a sync of " +
			"its directory"
	case UnsyncedName:
		return "sync the directory after creating, renaming or removing a file, and before replying; sync a new file " +
			"itself before that, or its name can survive without its data"
	}
	return "save and sync the state before replying. To replace it, write and sync a new file, rename that, sync the " +
		"directory, and only then discard the old state"
}

// RemedyFor is like [StorageClass.Remedy]. A subject that saves through a harness's persister has no files to sync.
func RemedyFor(c StorageClass, persister bool) string {
	if persister && c != KeptConflict {
		return "pass the state to the persister, and let that call return, before replying or releasing the lock"
	}
	return c.Remedy()
}
