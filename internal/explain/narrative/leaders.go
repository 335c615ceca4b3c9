package narrative

import (
	"fmt"
	"slices"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/wire"
)

// This file diagnoses the stalls in which a leader does not act on the replies that it gets.

// keepsLeading adds the evidence for a stall that the progress check has put down to a leader that does not step down.
func keepsLeading(f *finder, v *Violation) Diagnosis {
	id, term := v.Fields.Peer, v.Fields.Term
	f.leadership(id, v.at)
	for _, t := range slices.Backward(f.trafficUpTo(f.until(v.At-v.Patience, v.at))) {
		if t.Delivered && t.To == id && t.Kind.IsReply() && t.Term > term {
			f.add(t.Event, itself)
			f.note(t.Event, fmt.Sprintf("%v goes on leading term %d", id, term))
			break
		}
	}
	return Diagnosis{Class: ignoredTerm, Node: id}
}

// uncommitted diagnoses a leader that still announces a lower commit index a timeout after a majority has acknowledged
// an entry of its term.
func uncommitted(f *finder, v *Violation) Diagnosis {
	t := &f.Nodes[v.leader-1]
	leader := t.At(v.at)
	if !leader.Decoded || v.Patience == 0 {
		return Diagnosis{}
	}
	index, reply := acknowledgedBy(f.query, &leader, f.until(f.Events[v.at].At-silentTimeouts*v.Patience, v.at))
	announces := func(a recording.Transmission) bool {
		return !a.Delivered && a.From == v.leader && a.Kind == wire.Append && a.HasCommit && a.At > reply.At+v.Patience
	}
	// A decoded commit index may be one too low.
	if index <= leader.Commit+1 || t.Term(index, v.at) != leader.Term ||
		!slices.ContainsFunc(f.trafficUpTo(v.at), announces) {
		return Diagnosis{}
	}
	f.leadership(v.leader, v.at)
	f.add(reply.Event, itself)
	f.note(reply.Event, fmt.Sprintf("a majority has now acknowledged entry %d", index))
	f.claim(hasRole{leader, v.at},
		quorum{true, messages{kinds: appendReplies, to: v.leader, term: leader.Term, reaching: index}})
	why := fmt.Sprintf("%v does not commit entry %d of its term %d, although a majority has acknowledged it",
		v.leader, index, leader.Term)
	if stood := f.stood(v.leader, leader.Term, v.at); stood >= 0 && t.At(stood).LastIndex > leader.Commit {
		why += fmt.Sprintf("; its first uncommitted entry, %d, has an earlier term", leader.Commit+1)
	}
	return Diagnosis{Class: SlowLeader, Text: why, Rule: words.Commits, Node: v.leader}
}
