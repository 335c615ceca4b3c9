package subject

import (
	"raftsim/internal/model/logdiff"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// log is a node's log as its core has it, on the disk or not: the entries after base.
type log struct {
	base     raftdef.Index
	baseTerm raftdef.Term
	tail     []raftdef.Entry
	// changed is the lowest index written since that was last asked, 0 for none.
	changed raftdef.Index
	// members holds the configuration that precedes the log and, with [Stepped].MembersOnAppend, those of its entries.
	members []Members
	// memory backs tail. It may be nil.
	memory *nodeenv.Memory
}

func (l *log) last() raftdef.Index { return l.base + raftdef.Index(len(l.tail)) }

func (l *log) lastTerm() raftdef.Term { return l.term(l.last()) }

// term is that of the entry at an index, 0 outside of the log.
func (l *log) term(i raftdef.Index) raftdef.Term {
	switch {
	case i == l.base:
		return l.baseTerm
	case i < l.base || i > l.last():
		return 0
	}
	return l.tail[i-l.base-1].Term
}

// entries returns those from lo to hi, as far as they are there. What it returns stays as it is.
func (l *log) entries(lo, hi raftdef.Index) []raftdef.Entry {
	lo, hi = max(lo, l.base+1), min(hi, l.last())
	if lo > hi {
		return nil
	}
	return l.tail[lo-l.base-1 : hi-l.base : hi-l.base]
}

// stored returns the entries for a comparison with others.
func (l *log) stored() logdiff.Log { return logdiff.Log{Base: l.base, Entries: l.tail} }

// minLogGrowth saves short logs the first few reallocations.
const minLogGrowth = 16

// write replaces the log from the first of the entries on.
func (l *log) write(entries []raftdef.Entry) {
	l.truncate(entries[0].Index - 1)
	if len(l.tail)+len(entries) > cap(l.tail) {
		l.tail = append(l.memory.Entries(2*len(l.tail)+max(len(entries), minLogGrowth)), l.tail...)
	}
	l.tail = append(l.tail, entries...)
}

// truncate removes the entries after an index.
func (l *log) truncate(last raftdef.Index) {
	if keep := last - l.base; last < l.last() {
		l.tail = l.tail[:keep:keep] // a reader may still hold the removed entries
	}
	l.note(last + 1)
}

func (l *log) note(i raftdef.Index) {
	if l.changed == 0 || i < l.changed {
		l.changed = i
	}
}

// restart has the log begin after a snapshot, and nothing else.
func (l *log) restart(i raftdef.Index, t raftdef.Term) {
	l.base, l.baseTerm, l.tail, l.changed = i, t, nil, i+1
}

// compact drops the entries up to an index.
func (l *log) compact(to raftdef.Index) {
	t := l.term(to)
	l.tail = l.tail[to-l.base:] // the next growth leaves the dropped entries behind
	l.base, l.baseTerm = to, t
}
