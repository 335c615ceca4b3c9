package watch

import (
	"time"

	"raftsim/raft"
)

// tenure is a period in which a node leads one term with one configuration.
type tenure struct {
	term   raft.Term
	config raft.Index
	since  time.Duration
	// removed is when the leader was first seen to have committed its own removal, or 0.
	removed time.Duration
	// heard is when the last message of any kind arrived from each peer.
	heard []time.Duration
}

const (
	// stepDownTimeouts is the number of longest election timeouts within which a leader must step down. A periodic
	// check needs two, and the rest leaves time to transfer leadership first.
	stepDownTimeouts = 4
	// writeAllowance covers the writes that delay a stepped core, which matter when timeouts are very short.
	writeAllowance = 50 * time.Millisecond
	// stallAllowance covers a program's stalled threads and late state reports.
	stallAllowance = 2 * time.Second
)

func (g *guarantees) stepDownLimit() time.Duration {
	limit := stepDownTimeouts * g.w.Scenario.Cluster.ElectionTimeout.Max
	if g.w.Subject.Ticks() {
		return limit + writeAllowance
	}
	return limit + stallAllowance
}

// checkTenure checks that a leader steps down after its removal (Raft paper §6) and, with CheckQuorum, after losing
// contact with a majority (Raft dissertation §6.2).
func (g *guarantees) checkTenure(n *Node) {
	s, t, now := &n.Seen, &g.tenures[n.ID], g.w.world.Now()
	if s.Role != raft.Leader {
		return
	}
	if t.term != s.Term || t.config != s.ConfigurationIndex {
		*t = tenure{term: s.Term, config: s.ConfigurationIndex, since: now, heard: t.heard}
	}
	config, limit := n.Configuration(), g.stepDownLimit()
	if config == nil {
		config = g.w.Members.Configuration
	}
	if t.removed == 0 && s.Commit >= s.ConfigurationIndex && !config.Member(n.ID) {
		t.removed = now
	}
	if t.removed != 0 && now-t.removed > limit && g.applies(partRemovedLeader) {
		g.broken(n.ID, "%v leads term %d, and has committed entry %d, which removes it as a voter",
			n.ID, s.Term, s.ConfigurationIndex)
	}
	recent := func(v raft.Member) bool { return v.ID == n.ID || now-t.heard[v.ID] <= limit }
	if now-t.since > limit && g.applies(partCheckQuorum) && !QuorumOf(config, recent) {
		g.broken(n.ID, "%v still leads term %d, and no majority of the voters has answered it for %v",
			n.ID, s.Term, limit)
	}
}
