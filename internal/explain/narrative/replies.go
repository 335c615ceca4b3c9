package narrative

import (
	"fmt"
	"slices"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

// This file finds the replies that a leader had received when it committed an entry or served a read.

// acknowledgementsTo returns the successful replies to appends that reached a node after one event and up to another.
// If a reply is not paired with its append, its own term and match index stand in for those of the append.
func acknowledgementsTo(q query, id raftdef.NodeID, after, at int) (replies []recording.Transmission) {
	for _, t := range q.trafficUpTo(at) {
		if t.Event <= after || t.Kind != wire.AppendReply || !t.Delivered || t.To != id || t.Rejected {
			continue
		}
		if t.Append.Term == 0 && t.Match > 0 {
			t.Append = recording.Append{Term: t.Term, End: t.Match}
		}
		replies = append(replies, t)
	}
	return replies
}

// announcedCommitBelow reports whether a leader sent a commit index below index, after one event and up to another.
func announcedCommitBelow(q query, id raftdef.NodeID, index raftdef.Index, after, at int) bool {
	return slices.ContainsFunc(q.trafficUpTo(at), func(t recording.Transmission) bool {
		return t.Event > after && t.Kind == wire.Append && !t.Delivered && t.From == id &&
			t.HasCommit && t.Append.Term != 0 && t.Append.Commit < index
	})
}

// miscountedReplies diagnoses a commit without a majority, if other replies would have completed one: replies to the
// appends of an earlier term, or replies that cover less than the entry.
func miscountedReplies(f *finder, v *Violation) Diagnosis {
	id, term, index := v.Fields.Node, v.Fields.Term, v.Fields.Index
	appended := f.lastChange(id, v.at, func(was, is state) bool { return was.LastIndex < index && index <= is.LastIndex })
	var late, short []recording.Transmission
	copied := map[raftdef.NodeID]bool{}
	lastCopy := 0
	for _, t := range acknowledgementsTo(f.query, id, f.stood(id, term, v.at), v.at) {
		switch a := t.Append; {
		case a.Term == term && a.End >= index && !copied[t.From]:
			copied[t.From], lastCopy = true, t.Event
		case slices.Contains(v.Fields.Group, t.From) || a.Term == 0:
		case a.Term < term:
			late = append(late, t)
		case t.Event >= appended && a.End < index:
			short = append(short, t)
		}
	}
	// Short replies are ordinary. They are no evidence if the leader may have committed on the real copies alone.
	if len(copied) > 0 && !announcedCommitBelow(f.query, id, index, lastCopy, v.at) {
		short = nil
	}
	const shown = 4
	for _, replies := range [][]recording.Transmission{late, short} {
		var from []raftdef.NodeID
		for _, t := range replies {
			from = append(from, t.From)
		}
		from = slices.Compact(slices.Sorted(slices.Values(from)))
		if len(from) == 0 || 2*(len(from)+len(v.Fields.Group)) <= len(v.Fields.Voters) {
			continue
		}
		for _, t := range replies[max(0, len(replies)-shown):] {
			f.add(t.Event, itself)
			f.note(t.Event, fmt.Sprintf("this reply is to an append of term %d that ends at index %d",
				t.Append.Term, t.Append.End))
		}
		for _, peer := range from {
			f.claim(some{kinds: appendReplies, from: peer, to: id, says: saysYes, delivered: true})
		}
		last := replies[len(replies)-1]
		d := because("it had also received late replies from %s, to appends of term %d", words.List(from), last.Append.Term)
		if last.Append.Term == term {
			d = because("the replies from %s covered its log only up to index %d", words.List(from), last.Append.End)
		}
		d.Damage = f.moment(last.Event)
		return d
	}
	return Diagnosis{}
}

// deposedReader diagnoses an out-of-date read at a leader that had been replaced.
func deposedReader(f *finder, v *Violation) Diagnosis {
	if d := readerRole(f, v); d.Rule != "" {
		return d
	}
	return Diagnosis{}
}

// earlyReader diagnoses an out-of-date read at a leader that has not committed an entry of its term, although the write
// that it misses was acknowledged before its election.
func earlyReader(f *finder, v *Violation) Diagnosis {
	read, written, answer := missedWrite(f.query, v)
	e := &f.Events[answer]
	if read == nil || read.Op != kv.Get || e.Kind != recording.Answer || e.Answerer() == raftdef.None {
		return Diagnosis{}
	}
	s := f.Nodes[e.Answerer()-1].At(answer)
	stood := f.stood(s.ID, s.Term, answer)
	if !s.Decoded || s.Role != raftdef.Leader || stood < written {
		return Diagnosis{}
	}
	inherited, holders := f.Nodes[s.ID-1].At(stood).LastIndex, []raftdef.NodeID{s.ID}
	for _, t := range acknowledgementsTo(f.query, s.ID, stood, answer) {
		if t.Append.Term == 0 { // the reply does not show what it acknowledges
			return Diagnosis{}
		}
		if t.Append.Term == s.Term && t.Append.End > inherited {
			holders = append(holders, t.From)
		}
	}
	if !f.minority(s.ID, holders, answer) || s.Commit >= inherited {
		return Diagnosis{}
	}
	own := messages{kinds: appendReplies, to: s.ID, term: s.Term, reaching: inherited + 1, until: answer}
	f.claim(hasRole{s, answer}, quorum{false, own})
	f.leadership(s.ID, answer)
	d := because("%v answered as a leader in term %d, before it had committed an entry of that term", s.ID, s.Term)
	d.Rule = failure.RuleCommitBeforeRead
	return d
}
