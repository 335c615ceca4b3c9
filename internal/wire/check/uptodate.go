package check

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// This file checks that a node votes only for a candidate whose log is as up to date as its own (Raft paper §5.4.1).

var (
	claimedUnreceived = failure.Define(failure.Kind{
		Check: leaderCompleteness, Code: "claimed-unreceived-entry", About: failure.Votes,
		Rule: "in Raft, a vote request gives the end of the candidate's log, in which each entry has the index that " +
			"its leader gave it",
		Detail: "{node} campaigns in term {term} with a log that ends at index {last} of term {entry_term}, but " +
			"never received that entry",
	})
	staleCandidate = failure.Define(failure.Kind{
		Check: leaderCompleteness, Code: "vote-for-stale-log", About: failure.Votes, Rule: failure.RuleUpToDate,
		Detail: "{node} voted in term {term} for {peer}, whose log ends at index {last} of term {other_entry_term}, " +
			"but holds index {index} of term {entry_term}",
		Summary: "{node} votes for {peer} in term {term}, although the log of {peer} is behind its own (paper §5.4.1)",
	})
	blindVote = failure.Define(failure.Kind{
		Check: leaderCompleteness, Code: "vote-without-log-position", About: failure.Votes, Rule: failure.RuleUpToDate,
		Detail: "{node} voted in term {term} for {peer}, which never received index {index} of term {entry_term}, " +
			"but holds that entry; no usable log position was found in vote requests",
		Summary: "{node} votes for {peer} in term {term}, although {peer} lacks its entry {index}, and no usable log " +
			"position was found in vote requests (paper §5.4.1)",
	})
	staleCandidateAfterRestart = failure.Define(failure.Kind{
		Check: leaderCompleteness, Code: "vote-for-stale-log-after-restart", About: failure.Votes | failure.Disk,
		Rule: failure.RuleUpToDate,
		Detail: "{node} voted in term {term} for {peer}, whose log ends at index {last} of term {other_entry_term}, " +
			"but acknowledged index {index} of term {entry_term} before it restarted",
		Summary: "{node} votes for {peer} in term {term}, although the log of {peer} is behind entry {index}, which " +
			"{node} acknowledged before its restart (paper §5.4.1)",
	})
)

// checkUpToDate checks a vote in t for a candidate whose log ends at last. The voter's holdings of earlier terms
// precede the vote, whenever they were sent.
func (c *Checker) checkUpToDate(n *node, t *term, candidate raftdef.NodeID, last position) {
	h, held, ok := c.ahead(n, last, t.number, t.number)
	if !ok {
		return
	}
	kind, events := staleCandidate, []uint64{h.event, t.peer(candidate).campaign.event}
	if h.boot < n.boot {
		kind, events = staleCandidateAfterRestart, append(events, n.restarted)
	}
	c.report(kind, failure.Fields{
		Node: n.id, Peer: candidate, Term: raftdef.Term(t.number), Events: events,
		Index: raftdef.Index(held.index), EntryTerm: raftdef.Term(held.term),
		Last: raftdef.Index(last.index), OtherEntryTerm: raftdef.Term(last.term),
	}, n.id, candidate)
}

// checkBlindVote checks a vote for a candidate whose request does not show its log. That log has at most the entries
// that were delivered to it. The loss of a committed entry is left to [Checker.checkReceivedCommitted].
func (c *Checker) checkBlindVote(n *node, t *term, candidate *node) {
	in := &candidate.inbox
	if c.membersVary() || in.termless || !has(c.Dialect, needsAcks|contents) {
		return
	}
	for _, h := range slices.Backward(n.holdings) {
		if h.term >= t.number || h.boot < n.boot || c.mayHaveEntriesSince(candidate, h.term, t.number) {
			continue
		}
		held := c.retained(n, h, t.number)
		if held.term == h.term && held.index > max(in.reach, in.floor, c.Dialect.Bootstrap, t.inherited.index) {
			c.report(blindVote, failure.Fields{
				Node: n.id, Peer: candidate.id, Term: raftdef.Term(t.number), Index: raftdef.Index(held.index),
				EntryTerm: raftdef.Term(held.term), Events: []uint64{h.event, t.peer(candidate.id).campaign.event},
			}, n.id, candidate.id)
			return
		}
	}
}

// mayHaveEntriesSince reports whether a node that campaigns in the term current may have led the term first, or may
// have an entry of a term between the two.
func (c *Checker) mayHaveEntriesSince(n *node, first, current int64) bool {
	return c.mayHaveLed(n, first) || slices.ContainsFunc(c.terms.after(first), func(t *term) bool {
		p := t.peers[n.id]
		return t.number < current && (t.leader == n.id || p != nil && (p.reached || len(p.supporters) > 0))
	})
}

// checkClaim checks that a candidate can have the last entry that it names.
func (c *Checker) checkClaim(n *node, t *term, last position) {
	if last.term == 0 || last.index <= c.Dialect.Bootstrap {
		return
	}
	// A request may be built late, from a log with entries of later terms. But no entry has a term that is beyond those of
	// all messages.
	impossible := len(c.terms.after(last.term-1)) == 0 && !n.inbox.termless
	if !impossible && (c.Dialect.LastIndexInexact || c.mayHaveLed(n, last.term)) {
		return
	}
	if impossible || n.inbox.missing(span{term: last.term, lo: last.index, hi: last.index}) != 0 {
		c.report(claimedUnreceived, failure.Fields{
			Node: n.id, Term: raftdef.Term(t.number), Last: raftdef.Index(last.index), EntryTerm: raftdef.Term(last.term),
			Events: []uint64{n.inbox.event},
		})
	}
}

// ahead finds a holding from before a term that puts the node ahead of a log that ends at last, whatever the leaders
// up to lastTerm have replaced.
func (c *Checker) ahead(n *node, last position, before, lastTerm int64) (holding, position, bool) {
	for _, h := range slices.Backward(n.holdings) {
		if h.term >= before {
			continue
		}
		if held := c.retained(n, h, lastTerm); held.index > c.Dialect.Bootstrap && last.behind(held) {
			return h, held, true
		}
	}
	return holding{}, position{}, false
}
