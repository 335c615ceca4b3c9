package provoke

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
)

var _ = define(140, crashAfterAppend, rule.Rule{
	Name: rule.DurableEntries, Title: "entries are durable", Area: rule.Durability, Section: "Figure 2", Nodes: 3,
	Needs: rule.Messages | rule.Writes | rule.Crashes,
	About: "A follower loses power as it acknowledges an entry, and a leader as it answers the client.",
	Check: "durable-promises", Code: "entry-forgotten", Statements: []string{failure.RuleSyncFirst},
	Symptoms: lostWrites(),
})

// crashAfterAppend cuts the power of a follower as it acknowledges an entry. Then it cuts that of a leader as it
// answers a client, when the write is on a bare majority, and has the nodes without it elect a leader with its vote.
func crashAfterAppend(d *driver) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	from, follower, base := d.trace.mark(), d.others(leader)[0], d.trace.nodes[leader].led
	d.put(leader)
	acked := d.await(from, d.timeouts(2), func(e *event) bool {
		return !e.delivered && e.From == follower && e.acknowledges() > base.index
	})
	if acked != nil {
		d.saw("log(s) shown after a crash", d.crashAndListen(follower))
	}

	leader = d.settle()
	if leader == raft.None {
		return
	}
	term, lacking := d.trace.nodes[leader].term, d.others(leader)[d.majority()-1:]
	d.hold("this term's appends", just(leader), lacking, func(m *wire.Message) bool {
		return m.Kind.FromLeader() && m.Term == term
	})
	if d.finish(d.timeouts(2), d.put(leader)) == 0 {
		d.missed("no write was acknowledged")
		return
	}
	d.crash(leader)
	group := with(lacking, leader)
	d.split(group)
	d.restart(leader)
	if len(group) >= d.majority() && d.commit(group, 1) != raft.None && d.checksWrites() {
		d.saw("write(s) that only a restarted leader had", 1)
	}
	d.missed("no node showed its log after a restart")
}
