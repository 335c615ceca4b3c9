package observe

import (
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// tenure is a period in which a node leads one term with one configuration.
type tenure struct {
	term   raftdef.Term
	config raftdef.Index
	// removed is when the leader was first seen to have committed its own removal, or 0.
	removed time.Duration
	// votes is set once the leader is known to be a voter for the whole tenure.
	votes bool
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

// stepDownLimit returns how long a leader may go without contact with a majority.
func (p *promises) stepDownLimit(n *Node) time.Duration {
	t := &n.timeouts
	switch {
	case p.exact: // it may check just before one election timeout has passed, and again within the longest one
		return t.ElectionMin + t.ElectionMax + t.Heartbeat
	case p.w.Subject.Capabilities().Has(capability.StateMachine):
		return stepDownTimeouts*t.ElectionMax + writeAllowance
	}
	return stepDownTimeouts*t.ElectionMax + stallAllowance
}

// checkTenure checks that a leader steps down after its removal (Raft paper §6).
func (p *promises) checkTenure(n *Node) {
	s, t := &n.Seen, &n.tenure
	if t.term != s.Term || t.config != s.ConfigurationIndex {
		*t = tenure{term: s.Term, config: s.ConfigurationIndex}
	}
	if !t.votes && s.Commit >= s.ConfigurationIndex && p.overstays(n) {
		p.w.Fail(removedLeaderStays, failure.Fields{Node: n.ID, Term: s.Term, Index: s.ConfigurationIndex})
	}
}

// configuration returns a node's own configuration, or else the committed one.
func (p *promises) configuration(n *Node) *raftdef.Configuration {
	if c := n.Configuration(); c != nil {
		return c
	}
	return p.w.Members.Configuration
}

// overstays reports whether a leader whose configuration is committed should have stepped down because of it. The
// built-in Raft must do so as soon as it has lost its vote and committed an entry of its own term.
func (p *promises) overstays(n *Node) bool {
	s, t, now := &n.Seen, &n.tenure, p.w.world.Now()
	switch config := p.configuration(n); {
	case config.Voter(n.ID):
		t.votes = p.exact // otherwise the configuration may change without a new index
		return false
	case p.exact:
		e := n.View.Entries(s.Commit, s.Commit)
		return len(e) == 1 && e[0].Term == s.Term
	case t.removed == 0 && !config.Member(n.ID):
		t.removed = now
	}
	return t.removed != 0 && n.timers.Exceeds(t.removed, p.stepDownLimit(n)) && p.applies(partRemovedLeader)
}

// checkTransfer checks that a leader brings its successor up to date before TimeoutNow (Raft dissertation §3.10). The
// leader cannot know of entries that the successor has lost with its disk or to a later leader.
func (p *promises) checkTransfer(leader, target *Node, term raftdef.Term) {
	own, other := &leader.Seen, &target.Seen
	if own.Term != term || other.Term > term || target.Wiped || target.PutBack {
		return
	}
	behind := other.LastIndex < own.LastIndex
	if !p.exact { // the leader may have appended entries while the message waited for a write
		behind = other.LastIndex < own.DurableIndex && target.Shows() == subject.ShowsAll
	}
	if behind {
		p.w.Fail(transferToLaggard,
			failure.Fields{Node: leader.ID, Peer: target.ID, Last: own.LastIndex, OtherLast: other.LastIndex})
	}
}
