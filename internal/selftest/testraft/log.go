package main

import "slices"

type command struct {
	Op    string `json:"op"` // put, get, noop or change
	Key   string `json:"key,omitempty"`
	Value string `json:"value,omitempty"`
}

type entry struct {
	Term    int     `json:"term"`
	Command command `json:"command"`
	// Configuration lets an observer recognize an entry about the members.
	Configuration string `json:"configuration,omitempty"`
}

// snapshot is the store after the entry at Index. Data is never modified.
type snapshot struct {
	Index int               `json:"index"`
	Term  int               `json:"term"`
	Data  map[string]string `json:"data"`
	// Members is the encoded configuration, or "" for the initial one.
	Members string `json:"members,omitempty"`
}

// raftLog is a snapshot and the entries that follow it. The first entry of a new log has index 1.
type raftLog struct {
	Snapshot snapshot `json:"snapshot"`
	Entries  []entry  `json:"entries"`
}

func (l *raftLog) lastIndex() int { return l.Snapshot.Index + len(l.Entries) }
func (l *raftLog) lastTerm() int  { return l.term(l.lastIndex()) }

func (l *raftLog) at(index int) entry { return l.Entries[index-l.Snapshot.Index-1] }

// term returns the term of the entry at index, or -1 if it is compacted or beyond the end.
func (l *raftLog) term(index int) int {
	switch {
	case index == l.Snapshot.Index:
		return l.Snapshot.Term
	case index < l.Snapshot.Index || index > l.lastIndex():
		return -1
	}
	return l.at(index).Term
}

// after returns a copy of the entries after index, which must be in the log or the snapshot's last.
func (l *raftLog) after(index int) []entry {
	return slices.Clone(l.Entries[index-l.Snapshot.Index:])
}

// truncate deletes the entries after index, and reports whether there were any.
func (l *raftLog) truncate(index int) bool {
	keep := max(0, index-l.Snapshot.Index)
	if keep >= len(l.Entries) {
		return false
	}
	l.Entries = l.Entries[:keep]
	return true
}
