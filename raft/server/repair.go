package server

import (
	"fmt"

	"raftsim/raft"
)

// receive passes a message to the replica, and logs the entries that it truncates.
func (l *loop) receive(m *raft.Message) {
	core, from := l.replica.Core(), m.From
	conflict := firstConflict(core, m)
	if conflict == 0 {
		l.replica.Receive(from, m)
		return
	}
	term, last := termAt(core, conflict), core.Status().LastIndex
	l.replica.Receive(from, m)
	if termAt(core, conflict) != term { // otherwise the core has rejected the message
		l.Log(fmt.Sprintf("Node %v truncates its log: entries %d to %d conflict with the log of Node %v",
			l.s.cfg.ID, conflict, last, from))
	}
}

// firstConflict returns the first index at which a message and the log have entries of different terms, or 0.
func firstConflict(core *raft.Core, m *raft.Message) raft.Index {
	if m.Kind != raft.MsgAppendEntries {
		return 0
	}
	for i := range m.Append.Entries {
		e := &m.Append.Entries[i]
		if e.Index <= core.Applied() { // committed, and possibly compacted
			continue
		}
		switch term := termAt(core, e.Index); {
		case term == 0:
			return 0
		case term != e.Term:
			return e.Index
		}
	}
	return 0
}

// termAt returns the term of an entry, or 0 if the log does not hold it.
func termAt(core *raft.Core, i raft.Index) raft.Term {
	if entries := core.Entries(i, i); len(entries) > 0 {
		return entries[0].Term
	}
	return 0
}
