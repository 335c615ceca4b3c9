package provoke

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

var _ = define(120, figure8, rule.Rule{
	Name: rule.OwnTermCommits, Title: "only this term commits", Area: rule.Replication, Section: "§5.4.2", Nodes: 3,
	Needs: rule.Messages | rule.Writes,
	About: "A leader copies an entry of an earlier term to a bare majority (Figure 8).",
	Check: "committed-entries", Code: "earlier-term", Statements: []string{failure.RuleOwnTerm},
})

// figure8 has a leader return in a later term, and copy an entry of its earlier term to a bare majority.
func figure8(d *driver) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	group := with(d.others(leader)[:d.majority()-1], leader)
	d.isolateAll()
	calls, base := d.startWrites(leader, 1)
	d.wait(d.moment())
	// The entry must not be accepted in its own term. Followers that campaign leave that term. With PreVote they do not,
	// so the leader restarts, and the old appends stay in their dead connections.
	left := func() bool {
		return !slices.ContainsFunc(without(group, leader), func(id raft.NodeID) bool {
			return d.trace.nodes[id].term <= base.term
		})
	}
	if d.preVotes() || !d.until(d.timeouts(3), left) {
		if !d.allows(subject.FaultCrash) {
			d.missed("the followers stayed in their term, and the leader may not crash")
			return
		}
		d.hold("the appends so far", just(leader), d.voters(), func(m *wire.Message) bool {
			return m.Kind.FromLeader() && m.Term == base.term
		})
		d.crash(leader)
		d.restart(leader)
		d.wait(d.bootTime())
	}
	from := d.trace.mark()
	d.split(group)
	if !d.elect(leader, group) {
		d.missed("the leader with the uncommitted entry was not elected again")
		return
	}
	d.followed(leader, group)
	copied := d.trace.mark()
	d.wait(d.heartbeats(2))
	inherited := d.trace.count(from, func(e *event) bool {
		earlier := func(entry wire.Entry) bool { return entry.Index > base.index && entry.Term <= base.term }
		return e.sentBy(leader, wire.Append) && e.Term > base.term && slices.ContainsFunc(e.Entries, earlier)
	})
	behind := func(id raft.NodeID) bool { return id != leader && d.trace.nodes[id].acked.index <= base.index }
	if inherited > 0 && !slices.ContainsFunc(group, behind) && d.showsCommit(leader, copied, calls) {
		d.saw("earlier-term write(s) on a bare majority", 1)
	}
	d.missed("no entry of an earlier term reached a majority")
}
