package narrative

import (
	"fmt"
	"slices"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// A node that answers a client too early either does not wait for the commit, or wrongly takes the entry for committed.
// The messages cannot show which. This file adds what the node knew, and the rule by which that was no commit.

// prematureAnswer explains the answer to a write whose entry, at v.Fields.Index, the node itself had appended.
func prematureAnswer(f *finder, v *Violation) Diagnosis {
	id, index, traffic := v.Fields.Node, v.Fields.Index, f.trafficUpTo(v.at)
	if len(v.Fields.Events) == 0 {
		return Diagnosis{}
	}
	first := f.Place(slices.Min(v.Fields.Events))
	k := slices.IndexFunc(traffic, func(t recording.Transmission) bool {
		return t.Event >= first && t.Kind == wire.Append && t.From == id && covers(t.Append, index)
	})
	if first < 0 || k < 0 {
		return Diagnosis{}
	}
	if f.Events[v.at].Kind == recording.Answer {
		f.pin(f.asked(v.at))
	}
	var why, rule string
	switch now, term := f.Nodes[id-1].At(v.at), f.Nodes[id-1].Term(index, v.at); {
	case term != 0 && term != traffic[k].Term && now.Role == raftdef.Leader:
		// It was deposed and elected again, so the acknowledgements of that index are for another entry.
		why = fmt.Sprintf("an entry of term %d had replaced that entry of term %d in its log", term, traffic[k].Term)
		f.claim(some{kinds: leading, to: id, delivered: true, since: first})
		rule = words.Replaced
	case now.Role == raftdef.Leader:
		why, rule = leaderKnew(f, &now, index, traffic[k].Term, v.at)
	default:
		f.claim(some{kinds: appendReplies, from: id, says: saysYes, since: first})
		why, rule = followerKnew(f, id, index, traffic[k].Term, traffic[k:])
	}
	return Diagnosis{Text: why, Rule: rule, addsRule: true}
}

func covers(a recording.Append, index raftdef.Index) bool { return a.Prev < index && index <= a.End }

// leaderKnew counts the acknowledgements of an entry that had reached a leader, and names the last one that did not
// cover it.
func leaderKnew(f *finder, leader *recording.State, index raftdef.Index, entryTerm raftdef.Term, at int) (why, rule string) {
	holders := []raftdef.NodeID{leader.ID}
	var other *recording.Transmission
	for i, t := range f.trafficUpTo(at) {
		if t.Kind != wire.AppendReply || !t.Delivered || t.To != leader.ID || t.Rejected {
			continue
		}
		switch a := t.Append; {
		case a.Term == 0:
			return "", "" // the reply does not show what it acknowledges
		case a.Term == leader.Term && a.End >= index:
			holders = append(holders, t.From)
			f.add(t.Event, cause)
		case a.Term < leader.Term && a.End >= index:
			other = &f.Traffic[i]
		}
	}
	slices.Sort(holders)
	holders = slices.Compact(holders)
	replies := messages{kinds: appendReplies, to: leader.ID, term: leader.Term, reaching: index}
	support := recording.Count(f.Run, leader.ID, holders, at)
	if support == recording.Uncertain {
		return "", ""
	}
	f.claim(quorum{len(holders) > 1 && support == recording.Majority, replies})
	if support == recording.Majority {
		if entryTerm == leader.Term {
			return "", ""
		}
		return fmt.Sprintf("a majority had the entry, but it is of term %d, and %v leads term %d",
			entryTerm, leader.ID, leader.Term), failure.RuleOwnTerm
	}
	why = fmt.Sprintf("in term %d, only %s had acknowledged it", leader.Term, words.List(holders))
	if len(holders) == 1 {
		why = fmt.Sprintf("in term %d, no follower had acknowledged it", leader.Term)
	}
	if other != nil && !slices.Contains(holders, other.From) {
		f.add(other.Event, cause)
		why += fmt.Sprintf(", and %v had acknowledged that index for an append of term %d", other.From, other.Append.Term)
	}
	return why, failure.RuleMajorityCopies
}

// followerKnew looks at the appends that a deposed leader had accepted since it created an entry.
func followerKnew(
	f *finder, id raftdef.NodeID, index raftdef.Index, entryTerm raftdef.Term, traffic []recording.Transmission,
) (why, rule string) {
	for _, t := range traffic {
		a := t.Append
		if t.Kind != wire.AppendReply || t.Delivered || t.From != id || t.Rejected || a.Term <= entryTerm {
			continue
		}
		switch {
		case covers(a, index):
			f.add(t.Event, cause)
			// Either it answers from that entry, or it has kept its own in that place.
			return fmt.Sprintf("it had accepted entry %d from %v, leader of term %d", index, t.To, a.Term), words.Conflicts
		case a.Prev == index && a.PrevTerm != 0 && a.PrevTerm != entryTerm:
			f.add(t.Event, cause)
			return fmt.Sprintf("it had accepted an append that follows entry %d of term %d, while its own is of term %d",
				index, a.PrevTerm, entryTerm), failure.RuleConsistency
		case a.End < index && a.Commit >= index:
			why = fmt.Sprintf("it had received commit index %d in an append that covers its log only up to index %d",
				a.Commit, a.End)
			rule = failure.RuleCommitMatching
		}
	}
	return why, rule
}
