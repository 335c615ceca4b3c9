package main

import "time"

// holdsLease reports whether no other leader can have been elected, if no clock is off by more than a tenth.
func (n *node) holdsLease() bool {
	if !n.dynamic || noLeases.on || n.leaseVoid || n.log.term(n.commit) != n.term && !leaseBeforeCommit.on {
		return false
	}
	since := time.Now().Add(-n.electionMin * 8 / 10)
	return n.quorum(learnerConfirms, func(peer string) bool { return n.progress[peer].granted.After(since) })
}

// extendLease records that a follower has answered a request that was built at a time.
func (p *progress) extendLease(built time.Time) {
	if leaseFromReply.on {
		built = time.Now()
	}
	if built.After(p.granted) {
		p.granted = built
	}
}

// protectsLeader reports whether the node ignores candidates. It may have granted a lease just before its boot.
func (n *node) protectsLeader() bool {
	if n.role == leader {
		return n.majorityHeardSince(time.Now().Add(-n.electionMin))
	}
	return time.Since(n.leaderSeen) < n.electionMin || time.Since(n.booted) < n.electionMin && !bootForgetsLease.on
}
