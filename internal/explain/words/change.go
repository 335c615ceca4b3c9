package words

import (
	"fmt"

	"raftsim/raft/raftdef"
)

// Changes describes a node's state changes as clauses. who is the sentence's subject; other nodes are named.
func Changes(was, now *raftdef.Status, who raftdef.NodeID) []string {
	var all []string
	// The first part names the node, unless the sentence has.
	say := func(format string, args ...any) {
		text := fmt.Sprintf(format, args...)
		if len(all) == 0 && now.ID != who {
			text = now.ID.String() + " " + text
		}
		all = append(all, text)
	}
	switch {
	case now.Role == was.Role && now.Term == was.Term:
	case now.Role == raftdef.Follower && was.Role != raftdef.Follower:
		say("steps down in term %d", now.Term)
	case now.Role == raftdef.Follower:
		say("moves to term %d", now.Term)
	case now.Role == raftdef.Leader:
		say("becomes leader of term %d", now.Term)
	case now.Role == raftdef.PreCandidate:
		say("starts a PreVote round")
	default:
		say("becomes %v in term %d", now.Role, now.Term)
	}
	if now.Vote != raftdef.None && (now.Vote != was.Vote || now.Term != was.Term) {
		if now.Vote == now.ID {
			say("votes for itself")
		} else {
			say("votes for %v", now.Vote)
		}
	}
	switch {
	case now.LastIndex < was.LastIndex: // it may have deleted more, and appended other entries
		say("shortens its log from index %d to %s", was.LastIndex, Place(now.LastIndex, now.LastTerm))
	case now.LastIndex > was.LastIndex || now.LastTerm != was.LastTerm:
		if len(all) == 0 && now.ID != who {
			all = append(all, fmt.Sprintf("%v's log ends at %s", now.ID, Place(now.LastIndex, now.LastTerm)))
		} else {
			all = append(all, "its log ends at "+Place(now.LastIndex, now.LastTerm))
		}
	}
	if now.Base != was.Base {
		say("has compacted its log up to index %d", now.Base)
	}
	if now.DurableIndex > was.DurableIndex {
		say("has synced its log up to index %d", now.DurableIndex)
	}
	switch {
	case now.Commit > was.Commit:
		say("commits index %d", now.Commit)
	case now.Commit < was.Commit:
		say("lowers its commit index to %d", now.Commit)
	}
	return all
}

// Unaware describes a node that still believes it is the leader after another was elected.
func Unaware(id, leader raftdef.NodeID, term raftdef.Term) string {
	return fmt.Sprintf("%v still believes it is the leader, although %v was elected in term %d", id, leader, term)
}

const (
	// NoMajority describes the loss of quorum.
	NoMajority = "no node can reach a majority"
	// Faultless describes an event at which the unmutated core behaves differently.
	Faultless = "without the bug, the run diverges here"
	// SameWithout states that the run also fails without the mutant.
	SameWithout = "The unmutated Raft fails in the same way, so the mutant's bug is not the cause."
)
