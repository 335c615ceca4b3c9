package subject

import (
	"raftsim/raft/raftdef"
	"raftsim/raft/wal"
)

// Storage persists a node's state. It must not block: it starts syncs on its [wal.FS] and is notified when they
// complete.
type Storage interface {
	// Save starts persisting a write. Writes become durable in ticket order. It may retain only the snapshot of w.
	Save(w *Write) error
	// Compact starts persisting a local snapshot. Once it is durable, entries up to the given index and term may be
	// discarded.
	Compact(s *Snapshot, to raftdef.Index, term raftdef.Term) error
	// Latest is the index of the latest durable snapshot, 0 for none.
	Latest() raftdef.Index
	// Synced handles the completion or failure of a sync, and returns the highest durable ticket.
	Synced(t wal.SyncTicket, err error) (durable raftdef.Ticket, e error)
}

// Write is a batch of state to persist.
type Write struct {
	Ticket raftdef.Ticket
	// Term, Vote and Commit are the current values. The stored Commit may lag.
	Term   raftdef.Term
	Vote   uint64
	Commit raftdef.Index
	// Hard reports whether Term or Vote has changed.
	Hard bool
	// Snapshot, if not nil, replaces the whole log before Entries are appended.
	Snapshot *Snapshot
	// Entries replace the log from their first index on.
	Entries []raftdef.Entry
	// Cut, if not 0, is the index from which on the log is deleted. The write then has no Snapshot and no Entries. Only
	// [Output.Truncate] causes it.
	Cut raftdef.Index
}

// Found is the state recovered from disk.
type Found struct {
	// Born is the node's bootstrap record.
	Born   raftdef.Birth
	Term   raftdef.Term
	Vote   uint64
	Commit raftdef.Index
	// Snapshot is the latest, nil for none. Entries come after it.
	Snapshot *Snapshot
	Entries  []raftdef.Entry
}

// ReadDurable reads a file and makes sure that its contents are durable. After a failed sync, a plain read may return
// data that the next crash loses; see [wal.Rewriter].
func ReadDurable(fs wal.FS, name string) ([]byte, error) {
	text, err := fs.ReadFile(name)
	if d, ok := fs.(wal.Rewriter); ok && err == nil {
		err = d.Rewrite(name, 0)
	}
	return text, err
}
