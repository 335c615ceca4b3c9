// Package logdiff compares the entries that a core asks to store with those that its log already holds.
package logdiff

import (
	"bytes"

	"raftsim/raft/raftdef"
)

// Log holds the entries that follow the index Base.
type Log struct {
	Base    raftdef.Index
	Entries []raftdef.Entry
}

func (l Log) last() raftdef.Index { return l.Base + raftdef.Index(len(l.Entries)) }

// Has reports whether the log holds an identical entry.
func (l Log) Has(e *raftdef.Entry) bool {
	if e.Index <= l.Base || e.Index > l.last() {
		return false
	}
	own := &l.Entries[e.Index-l.Base-1]
	return own.Term == e.Term && own.Kind == e.Kind && bytes.Equal(own.Data, e.Data)
}

// Lacks returns the suffix of entries that must be written for the log to end with them. It starts at the first entry
// that differs. If none differs and the log is longer, it is the last entry, whose rewrite truncates the log.
func (l Log) Lacks(entries []raftdef.Entry) []raftdef.Entry {
	for k := range entries {
		if !l.Has(&entries[k]) {
			return entries[k:]
		}
	}
	if k := len(entries) - 1; k >= 0 && entries[k].Index < l.last() {
		return entries[k:]
	}
	return nil
}
