package progress

import (
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/raft/raftdef"
)

// highestTerm returns the highest term so far. It leaves out the outsiders, which may campaign in vain.
func (q *Quorum) highestTerm() raftdef.Term {
	if len(q.outsiders) == 0 {
		return q.Watch.Term
	}
	return q.ownTerm()
}

func (q *Quorum) ownTerm() (term raftdef.Term) {
	for _, id := range q.Nodes {
		term = max(term, q.Watch.Node(id).Seen.Term, q.Wire(id).Term)
	}
	return term
}

// electionWatch tells whether elections have a part in a stall. Tight timeouts and disturbing outsiders can make
// elections fail or recur. They do not account for a stall under one leader, nor for nodes that never campaign.
type electionWatch struct {
	term   raftdef.Term
	leader *observe.Node
	// since is the latest time at which the term or the leader was in dispute, or was unknown.
	since time.Duration
}

func (e *electionWatch) look(p *Check) {
	w, term, leader := p.Watch, p.ownTerm(), p.leader()
	undisputed := leader != nil
	if leader == nil {
		other := w.Leader()
		undisputed = (other == raftdef.None || !p.disturbs(other)) && p.stall().kind == stuckNoCampaign
	}
	if !undisputed || term != e.term || leader != e.leader {
		*e = electionWatch{term, leader, p.now()}
	}
}

// settled reports whether the second half of the wait has had no election.
func (e *electionWatch) settled(p *Check) bool { return e.since <= p.begun+p.within/2 }

// slowElectionsTime returns the further time that healed nodes get if their settings make split votes common, or 0.
func (q *Quorum) slowElectionsTime() time.Duration {
	link := q.slowestLink()
	delay := delayOf(link)
	c := &q.Scenario.Cluster
	futile := 2*link.Latency.Min+c.DiskSync.Min >= c.ElectionTimeout.Max // every vote arrives too late
	if !q.healed || delay+q.slowSync() <= q.easyLatency() || futile {
		return 0
	}
	return maxExtensions * Rounds * q.Round(q.Nodes, delay)
}
