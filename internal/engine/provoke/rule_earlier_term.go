package provoke

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
)

var _ = define(60, earlierTerms, rule.Rule{
	Name: rule.EarlierTerm, Title: "earlier terms are refused", Area: rule.Elections, Section: "§5.1", Nodes: 3,
	Needs: rule.Messages,
	About: "A deposed leader's appends and an outdated vote request reach nodes in a later term.",
	Check: "monotonic", Code: "answered-in-earlier-term", Statements: []string{failure.RuleStaleTerm},
})

// earlierTerms delivers a deposed leader's appends to a node in a later term, and then an outdated vote request to a
// node that has not voted in its own term.
func earlierTerms(d *driver) {
	v := d.diverge(d.settle(), 1)
	if v == nil {
		return
	}
	from, peer := d.trace.mark(), without(v.rest, v.leader)[0]
	term := d.trace.nodes[peer].term
	d.split(v.rest, []raft.NodeID{v.old, peer})
	d.wait(d.heartbeats(2))
	d.saw("outdated append(s)", d.trace.count(from, func(e *event) bool {
		return e.To == peer && e.Kind.FromLeader() && e.Term < term && d.trace.handled(e)
	}))
	outdatedVoteRequest(d)
	d.missed("no request of an earlier term was answered")
}

func outdatedVoteRequest(d *driver) {
	voter := d.settle()
	if voter == raft.None || d.clients == nil || d.preVotes() {
		return
	}
	followers := d.others(voter)
	// The voter refuses the node that is ahead for its short log, and so reaches that term without a vote.
	late, ahead := followers[0], followers[1]
	d.split(without(d.voters(), ahead))
	if d.commit(without(d.voters(), ahead), 1) != voter || !d.followed(voter, without(d.voters(), ahead)) {
		return
	}
	from := d.trace.mark()
	d.isolateAll()
	d.favor(late)
	request := d.await(from, d.timeouts(3), func(e *event) bool { return e.sentBy(late, wire.Vote) && e.To == voter })
	if request == nil {
		return
	}
	d.pause(late)
	d.favor(ahead)
	d.until(d.timeouts(patience/2), func() bool { return d.trace.nodes[ahead].term > request.Term })
	d.split([]raft.NodeID{voter, ahead})
	if !d.until(d.timeouts(patience/2), func() bool { return d.trace.nodes[voter].term > request.Term }) {
		return
	}
	from = d.trace.mark()
	d.split([]raft.NodeID{voter, late})
	d.wait(d.moment())
	d.saw("outdated vote request(s)", d.trace.count(from, func(e *event) bool {
		return e.deliveredTo(voter, wire.Vote) && e.Term == request.Term && d.trace.handled(e)
	}))
}
