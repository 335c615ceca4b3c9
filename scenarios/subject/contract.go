package subject

import (
	"fmt"
	"time"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// The sentences of the contract of [Core], as its documentation has them.
const (
	allReturn       = "Every method returns, and none panics."
	readyEnds       = "Ready returns false once nothing is left to do."
	termsGrow       = "The term never decreases, and a vote never changes within a term."
	entriesFollow   = "Entries are consecutive and leave no gap after the end of the log."
	compactedStay   = "An entry that a snapshot covers never changes."
	entriesOfTerm   = "An entry's term is at most the node's term."
	kindsTold       = "An entry with data has the Kind EntryCommand or EntryConfiguration."
	commitGrows     = "The commit index never decreases and never exceeds the last index."
	committedFollow = "Committed entries match the log, come once and in order, and stop at the commit index."
	nodesExist      = "Every node ID refers to an existing node."
	snapshotBeyond  = "A received snapshot is ahead of the commit index."
)

// Breach reports that a core violated the [Core] contract.
type Breach struct {
	// Sentence quotes the violated rule.
	Sentence string
	// Detail describes the violation.
	Detail string
}

// Error returns the rule and the detail.
func (b *Breach) Error() string {
	return fmt.Sprintf("the core broke the contract of subject.Core, %q: %s", b.Sentence, b.Detail)
}

func breach(sentence, format string, args ...any) error {
	return &Breach{sentence, fmt.Sprintf(format, args...)}
}

// Panicked returns a hint to append to a panic report.
func (s *Subject) Panicked() string {
	if s == nil || !s.stepped {
		return ""
	}
	return fmt.Sprintf("; the contract of subject.Core is %q", allReturn)
}

// Stuck returns the failure message for a node that did not return within the given time.
func (s *Subject) Stuck(took time.Duration) string {
	return s.ended(fmt.Sprintf("a node has not returned from an event for %v", took))
}

// Lost returns the failure message for a run that terminated its process.
func (s *Subject) Lost(how string) string {
	return s.ended("the worker process exited: " + how)
}

func (s *Subject) ended(what string) string {
	if s == nil || !s.stepped {
		return what
	}
	return breach(allReturn, "%s", what).Error()
}

// honours says whether what a core wants done can be done, and otherwise which sentence of the contract it breaks.
func (n *node) honours(o *Output) error {
	changesVote := o.Term == n.hard.Term && n.hard.Vote != 0 && o.Vote != n.hard.Vote
	if o.Term < n.hard.Term || (changesVote && !n.followsVote(o)) { // the checker knows whether that leader has won
		return breach(termsGrow, "went from term %d (vote %s) to term %d (vote %s)",
			n.hard.Term, idName(n.hard.Vote), o.Term, idName(o.Vote))
	}
	end, term := n.log.last(), raftdef.Term(0)
	if o.cut != 0 {
		end = o.cut - 1
	} else if len(o.Entries) > 0 {
		term = n.log.term(o.Entries[0].Index - 1)
	}
	if s := o.Snapshot; s != nil {
		if s.Index <= n.now.Commit {
			return breach(snapshotBeyond, "snapshot index %d, commit index %d", s.Index, n.now.Commit)
		}
		end, term = s.Index, s.Term
	}
	for k := range o.Entries {
		e := &o.Entries[k]
		switch {
		case k == 0 && (e.Index == 0 || e.Index > end+1), k > 0 && e.Index != o.Entries[k-1].Index+1:
			return breach(entriesFollow, "entry %d comes after entry %d", e.Index, end)
		case e.Term > o.Term:
			return breach(entriesOfTerm, "entry %d has term %d, but the node is in term %d", e.Index, e.Term, o.Term)
		case e.Kind == raftdef.EntryNoop && len(e.Data) > 0:
			return breach(kindsTold, "entry %d has %d bytes of data but Kind %v", e.Index, len(e.Data), e.Kind)
		case e.Term < term: // the disk would refuse the entry before the checker sees it
			f := failure.Fields{Node: n.id, Term: o.Term, Index: e.Index, EntryTerm: e.Term, OtherEntryTerm: term}
			f.ReasonWas = fmt.Sprintf("wal: save refused: entry %d is of term %d, the one before it of term %d",
				e.Index, e.Term, term)
			return &failure.Error{Kind: failure.TermsUnordered, Fields: failure.Formerly(f, failure.Halt)}
		}
		end, term = e.Index, e.Term
	}
	if o.Commit == n.now.Commit && o.Commit > end {
		return breach(commitGrows, "the commit index is %d, but the log was truncated to %d", o.Commit, end)
	}
	if o.Commit < n.now.Commit || o.Commit > end {
		return breach(commitGrows, "commit index went from %d to %d, last index %d", n.now.Commit, o.Commit, end)
	}
	return nil
}

// skipCompacted removes the entries that a snapshot covers from a Ready, as etcd's MemoryStorage does. The snapshot's
// term is the only evidence left that they are the same entries.
func (n *node) skipCompacted(o *Output) error {
	base, term := n.log.base, n.log.baseTerm
	if o.Snapshot != nil {
		base = o.Snapshot.Index
	}
	for len(o.Entries) > 0 && o.Entries[0].Index != 0 && o.Entries[0].Index <= base {
		if e := &o.Entries[0]; o.Snapshot == nil && (e.Term > term || e.Index == base && e.Term != term) {
			return breach(compactedStay, "entry %d is already compacted into the snapshot at index %d, which ends in "+
				"term %d, but now has term %d", e.Index, base, term, e.Term)
		}
		o.Entries = o.Entries[1:]
	}
	return nil
}

// names says the same of the nodes that a core names.
func (n *node) names(o *Output) error {
	if name := nameOf(o.Leader); name != n.now.Leader && o.Leader != 0 && !n.exists(name) {
		return breach(nodesExist, "it follows node %d", o.Leader)
	}
	if o.Vote != n.hard.Vote && o.Vote != 0 && !n.exists(nameOf(o.Vote)) {
		return breach(nodesExist, "it votes for node %d", o.Vote)
	}
	if o.Members == nil {
		return nil
	}
	for _, list := range o.Members.lists() {
		for _, id := range *list {
			if !n.exists(nameOf(id)) {
				return breach(nodesExist, "it has node %d among its members", id)
			}
		}
	}
	return nil
}

// applies checks an entry of Committed against the contract.
func (n *node) applies(e *raftdef.Entry) error {
	var err error
	switch {
	case e.Index != n.now.Applied+1:
		err = breach(committedFollow, "Committed has entry %d, but the next to apply is %d", e.Index, n.now.Applied+1)
	case e.Index > n.now.Commit:
		err = breach(committedFollow, "Committed has entry %d, but Commit is %d", e.Index, n.now.Commit)
	case e.Term != n.log.term(e.Index):
		err = breach(committedFollow, "entry %d has term %d in Committed, but term %d in the log that Entries has built",
			e.Index, e.Term, n.log.term(e.Index))
	default:
		return nil
	}
	return reworded{err, fmt.Sprintf(
		"after entry %d came entry %d with term %d; the log has term %d there, and the commit index is %d",
		n.now.Applied, e.Index, e.Term, n.log.term(e.Index), n.now.Commit)}
}

// reworded is a breach with the detail of earlier releases, which known failures may quote.
type reworded struct {
	error
	released string
}

func (r reworded) Unwrap() error         { return r.error }
func (r reworded) ReleasedError() string { return r.released }

// recoverCommit supplies the commit index from the disk if a core applies entries without having reported one. It is
// not the initial value of Commit, because a core may also forget it and start again from its snapshot.
func (n *node) recoverCommit(o *Output) {
	k := len(o.Committed)
	if k > 0 && o.Commit == n.now.Commit && o.Commit < min(o.Committed[k-1].Index, n.host.Found.Commit) {
		o.Commit = n.host.Found.Commit
	}
}
