package verdict

import (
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
func (r *Run) whyLockedOut(n, leader *observe.Node) *failure.Kind {
	w := r.play.World
	works := func(from, to raftdef.NodeID) bool { return !w.Impeded(from, to) && !lossy(w.Link(from, to)) }
	if n.Seen.Term < leader.Seen.Term+2 || w.Paused(leader.ID) || !works(n.ID, leader.ID) || !works(leader.ID, n.ID) {
		return nil
	}
	if r.opts.Subject.Has(subject.CheckQuorum) && leader.Options.CheckQuorum &&
		!n.Options.CheckQuorum && !n.Options.PreVote {
		return replicaMixed
	}
	return replicaInLaterTerm
}
