package replica

import (
	"fmt"

	"raftsim/raft"
	"raftsim/raft/kv"
)

// Rebuild restores a store from a snapshot, which may be nil, and applies all later entries, committed or not. It is
// meant for disaster recovery from a single node, where the commit index is unknown.
func Rebuild(s *raft.Snapshot, entries []raft.Entry) (*kv.Store, error) {
	store, from := kv.NewStore(), raft.Index(0)
	if s != nil {
		if err := store.Restore(s.Data); err != nil {
			return nil, fmt.Errorf("replica: the snapshot of entry %d cannot be used: %w", s.Index, err)
		}
		from = s.Index
	}
	for k := range entries {
		e := &entries[k]
		if e.Index <= from || e.Kind != raft.EntryCommand {
			continue
		}
		var took kv.Effect
		if err := store.ApplyTo(&took, e.Index, e.Data); err != nil && unapplied(err) == kv.Invalid {
			return nil, fmt.Errorf("replica: entry %d cannot be applied: %w", e.Index, err)
		}
	}
	return store, nil
}
