package raft

import "errors"

// ErrForgotten is returned when a node has lost entries that it acknowledged. The node is either a follower, which the
// leader then stops counting, or this node, as reported by its leader. It must be wiped and added again.
var ErrForgotten = errors.New("raft: the node has lost acknowledged entries: wipe it and add it again")

// logLoss tracks whether a [follower] has lost entries that it acknowledged, as after its disk was restored from a
// backup. Only the leader can notice that. It does not repair the log, because the member may have lost a vote too.
type logLoss struct {
	// confirmed is the state "lost log": the member receives only notices, and its replies count for nothing.
	confirmed bool
	// fence is set with the suspicion. index was Match then, and term is its term, or 0 if it was compacted.
	fence fence
	index Index
	term  Term
}

// suspectLoss handles the rejection of an acknowledged entry. It may just be older than the acknowledgement, so only a
// second rejection, of a round that began after both, proves the loss.
func (f *follower) suspectLoss(v *leaderView, r *AppendReply) error {
	if !f.loss.fence.isSet() || f.loss.index != f.Match {
		f.loss = logLoss{fence: v.rounds.start(v.now), index: f.Match}
		if f.Match >= v.log.base {
			f.loss.term = v.log.term(f.Match)
		}
		return nil
	}
	if !f.loss.fence.passedBy(r.Round) {
		return nil
	}
	f.loss.confirmed, f.Match = f.Match > 0, 0
	return ErrForgotten
}

// fillNotice makes a heartbeat tell the member of its loss; see [Core.hasForgotten]. It gives the entry's term, because
// late appends of an earlier leader may have filled that index since.
func (l *logLoss) fillNotice(v *leaderView, a *AppendEntries) {
	a.Round, a.Acknowledged = v.rounds.current, l.index
	if l.term != 0 {
		a.PrevIndex, a.PrevTerm = l.index, l.term
	}
}
