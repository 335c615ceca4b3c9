package verdict

import (
	"slices"
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/raft/raftdef"
)

// commitWatch detects a leader that does not commit an entry of its term, although every node has acknowledged it. The
// extensions of a wait are for elections and backlogs, and neither accounts for that. The logs still grow, because the
// new client repeats its write.
type commitWatch struct {
	// term is 0 unless such an entry has been seen, at the time since and with the commit index commit.
	term   raftdef.Term
	commit raftdef.Index
	since  time.Duration
}

// expired reports whether the commit index has stood still for the whole bound.
func (c *commitWatch) expired(p *progress) bool {
	leader, now := p.r.watch.Leader(), p.r.Now()
	if want := p.r.expect.liveness; want != nil && want.Within != 0 || !p.onWire() || leader == raftdef.None {
		return false
	}
	led := p.wire(leader)
	if led.Term == c.term && led.Commit == c.commit {
		// Only a later message with a commit index shows that it has not moved.
		return c.term != 0 && led.AnnouncedAt-c.since >= progressRounds*p.round(p.nodes, p.latency(p.nodes))
	}
	*c = commitWatch{}
	lags := func(id raftdef.NodeID) bool {
		return id != leader && (p.wire(id).Term != led.Term || p.wire(id).Acked < led.Last)
	}
	if led.LastTerm == led.Term && observe.Uncommitted(led, led.Last) && !slices.ContainsFunc(p.nodes, lags) {
		*c = commitWatch{led.Term, led.Commit, now}
	}
	return false
}

// serviceWatch detects a program that has never served one kind of request in a run without faults, although its leader
// lasts and replicates. It needs no election and has nothing to recover from, so no extension of the wait applies.
type serviceWatch struct {
	// step is the new client's step, or "" unless that alone has been missing in one term since a time.
	step  string
	term  raftdef.Term
	since time.Duration
}

// expired reports whether the new client has waited at one step for the whole bound.
func (s *serviceWatch) expired(p *progress) bool {
	r := p.r
	if want := r.expect.liveness; want != nil && want.Within != 0 || p.probe == nil || !p.onWire() ||
		len(r.play.World.Faults().All()) > 0 {
		return false
	}
	if outage, _ := r.play.Workload().Unserved(); !outage.Never || p.lostRepeatsTime() > 0 {
		return false
	}
	step, term := p.stall().fields.Name, p.wire(p.nodes[0]).Term
	if step == "" || step != s.step || term != s.term {
		*s = serviceWatch{step, term, r.Now()}
	}
	return r.Now()-s.since >= r.startup()+progressRounds*p.round(p.nodes, p.latency(p.nodes))
}
