package main

import (
	"slices"

	"raftsim/raft/raftdef"
)

// raftLog holds the entries after base. Messages share them, so none is overwritten in place.
type raftLog struct {
	base     raftdef.Index
	baseTerm raftdef.Term
	entries  []raftdef.Entry
	// written is the last index that the host has been given.
	written raftdef.Index
}

func (l *raftLog) last() raftdef.Index { return l.base + raftdef.Index(len(l.entries)) }

func (l *raftLog) termAt(i raftdef.Index) raftdef.Term {
	if i == l.base {
		return l.baseTerm
	}
	return l.entries[i-l.base-1].Term
}

// matches reports whether the log has an entry of the current leader, which has all compacted entries.
func (l *raftLog) matches(i raftdef.Index, term raftdef.Term) bool {
	return i < l.base || i <= l.last() && l.termAt(i) == term
}

func (l *raftLog) between(after, through raftdef.Index) []raftdef.Entry {
	return slices.Clip(l.entries[after-l.base : through-l.base])
}

// merge adds a leader's entries, and truncates the log only at a conflict.
func (l *raftLog) merge(entries []raftdef.Entry) {
	k := slices.IndexFunc(entries, func(e raftdef.Entry) bool { return !l.matches(e.Index, e.Term) })
	if k < 0 {
		return
	}
	l.truncate(entries[k].Index - 1)
	l.entries = append(l.entries, entries[k:]...)
}

func (l *raftLog) truncate(keep raftdef.Index) {
	if keep < l.last() {
		l.entries, l.written = l.between(l.base, keep), min(l.written, keep)
	}
}

// Compact implements [subject.Compacter].
func (l *raftLog) Compact(to raftdef.Index) error {
	if to > l.base {
		*l = raftLog{base: to, baseTerm: l.termAt(to), entries: l.between(to, l.last()), written: l.written}
	}
	return nil
}
