package progress

import (
	"cmp"

	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

const (
	laterTerm     = "{node} is in term {other_term}, but the leader stays in term {term}"
	mixedOptions  = laterTerm + "; the leader has CheckQuorum, and {node} has neither that nor PreVote"
	ruleLaterTerm = "in Raft, a node answers a leader of an earlier term with its own term, and that leader steps down"
)

var (
	replicaInLaterTerm = lockedOutReplica("follower-in-later-term", laterTerm)
	// With mixed options, the stall has a code of its own, so that accepting it hides no stall of a uniform cluster.
	replicaMixed = lockedOutReplica("mixed-check-quorum", mixedOptions)
	stuckMixed   = stuck("mixed-check-quorum", mixedOptions, ruleLaterTerm)
)

func lockedOutReplica(code, why string) *failure.Kind {
	kind := *failure.ReplicaBehind
	kind.Code, kind.Detail, kind.Rule, kind.Summarize = code, kind.Detail+"; "+why, ruleLaterTerm, nil
	return failure.Define(kind)
}

// whyLockedOut returns the failure of a replica that takes no entries because its term is ahead of the leader's, or
// nil. Its log is then irrelevant. The links must work both ways, and the node must be two terms ahead, which shows
// that the leader has had a whole election to learn of it.
func (env *Env) whyLockedOut(n, leader *observe.Node) *failure.Kind {
	w := env.Play.World
	works := func(from, to raftdef.NodeID) bool { return !w.Impeded(from, to) && !lossy(w.Link(from, to)) }
	if n.Seen.Term < leader.Seen.Term+2 || w.Paused(leader.ID) || !works(n.ID, leader.ID) || !works(leader.ID, n.ID) {
		return nil
	}
	if env.Subject.Has(subject.CheckQuorum) && leader.Options.CheckQuorum &&
		!n.Options.CheckQuorum && !n.Options.PreVote {
		return replicaMixed
	}
	return replicaInLaterTerm
}

// ReplicaBehind returns the failure of two replicas that have applied different numbers of entries.
func (env *Env) ReplicaBehind(ahead, behind *observe.Node) (*failure.Kind, failure.Fields) {
	if ahead.Seen.Applied < behind.Seen.Applied {
		ahead, behind = behind, ahead
	}
	// Only the leader's log explains why a node is behind: another follower may have compacted more or less of its own.
	if id := env.Watch.Leader(); id != raftdef.None && env.Watch.Node(id).Seen.Applied > behind.Seen.Applied {
		ahead = env.Watch.Node(id)
	}
	f := failure.Fields{Node: behind.ID, Applied: behind.Seen.Applied, Peer: ahead.ID, Index: ahead.Seen.Applied}
	f.Last = behind.Seen.LastIndex
	kind := cmp.Or(lateReplicas[whyBehind(behind, ahead)], failure.ReplicaBehind)
	if id := env.Watch.Leader(); id != raftdef.None {
		leader := env.Watch.Node(id)
		if lockedOut := env.whyLockedOut(behind, leader); lockedOut != nil {
			f = failure.Formerly(f, kind)
			kind, f.Term, f.OtherTerm = lockedOut, leader.Seen.Term, behind.Seen.Term
			f.Stall, f.Leader = failure.StallTermIgnored, id
		}
	}
	return kind, f
}
