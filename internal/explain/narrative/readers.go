package narrative

import (
	"fmt"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// This file separates a node that answers a read before it has a write from one whose state will never have it. A
// weaker contract for reads describes the first, and would hide the second.

// caughtUp reports whether the node that gave an answer had to have applied an earlier write. Either it leads the
// latest term and has committed an entry of its own since, or it learned of the commit an election timeout ago.
func caughtUp(q query, v *Violation, written, answer int) bool {
	id := q.Events[answer].Answerer()
	if id == raftdef.None || q.Events[answer].Client == 0 {
		return false
	}
	// The write's entry is at this index or before it.
	var index raftdef.Index
	if leader := q.leader(written); leader != raftdef.None {
		index = q.Nodes[leader-1].At(written).LastIndex
	}
	if index == 0 {
		return false
	}
	t := &q.Nodes[id-1]
	if now := t.At(answer); q.leader(answer) == id && now.Commit > index && t.Term(now.Commit, answer) == now.Term {
		return true
	}
	earlier := q.Events[answer].At - v.Patience
	return v.Patience > 0 && earlier > 0 && t.At(q.until(earlier, answer)).Commit >= index
}

// restartedReader diagnoses a read that misses a write at a node that has caught up since a restart.
func restartedReader(f *finder, v *Violation) Diagnosis {
	read, written, answer := missedWrite(f.query, v)
	if read == nil || !caughtUp(f.query, v, written, answer) {
		return Diagnosis{}
	}
	id := f.Events[answer].Answerer()
	boot := f.lastBoot(id, -1, answer)
	if boot < 0 || f.lastBoot(id, -1, boot-1) < 0 {
		return Diagnosis{}
	}
	f.restart(boot)
	index, term, event := replacedSince(f.query, id, boot, answer)
	if index == 0 {
		return Diagnosis{}
	}
	f.claim(rebooted{id, boot - 1, answer}, some{kinds: appends, to: id, delivered: true, since: boot, reaching: index})
	f.add(event, itself)
	f.note(event, fmt.Sprintf("this replaces entry %d of term %d, which %v had before its restart", index, term, id))
	d := because("%v had caught up when it answered. It had restarted at %s, and its uncommitted entries from index %d "+
		"on were replaced afterwards", id, f.timeOf(boot), index)
	d.Rule, d.Damage = failure.RuleApplyCommitted, f.moment(boot)
	return d
}

// replacedSince returns the first entry that a node had before a boot and has replaced since, and the event in which
// that showed. The index is 0 if there is none.
func replacedSince(q query, id raftdef.NodeID, boot, at int) (index raftdef.Index, term raftdef.Term, event int) {
	t := &q.Nodes[id-1]
	before := t.KnownLog(boot)
	for _, later := range t.WireLogs {
		if later.Event <= boot || later.Event > at {
			continue
		}
		for _, now := range later.Spans {
			if was := before.At(now.First); was.Term != 0 && now.Term != 0 && was.Term != now.Term {
				return now.First, was.Term, later.Event
			}
		}
	}
	return 0, 0, -1
}
