package provoke

import (
	"raftsim/internal/engine/workload"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
)

var _ = define(180, staleReads, rule.Rule{
	Name: rule.FreshReads, Title: "no stale reads", Area: rule.Clients, Section: "§8", Nodes: 3,
	Needs: rule.Writes | rule.Reads,
	About: "Clients read at a deposed leader, also after late replies, at an isolated follower, and at a new leader.",
	Statements: []string{
		failure.RuleConfirmRead, failure.RuleCommitBeforeRead, failure.RuleApplyBeforeRead, failure.RuleReadIndex,
	},
	Symptoms: []string{"linearizability"},
})

// staleReads reads a key wherever its old value may linger: at a deposed leader, at an isolated follower, and at a new
// leader that has not learned of the latest commit.
func staleReads(d *driver) {
	if !d.checksReads() {
		d.evidence.Checkable, d.evidence.Remedy = false, d.watch.Capabilities().Leader().Remedy
		d.missed("only the leader's reads are fresh, and nothing shows which node leads")
		return
	}
	d.settle()
	old := overwrite(d, d.running())
	if old == raft.None {
		d.missed("no write was acknowledged")
		return
	}
	rest := d.others(old)
	d.split(rest)
	if overwrite(d, rest) == raft.None {
		d.missed("no leader took over from the isolated one")
		return
	}
	read(d, old, "read(s) at a deposed leader")

	leader := d.settle()
	if leader == raft.None {
		return
	}
	follower := d.others(leader)[0]
	rest = without(d.voters(), follower)
	d.split(rest)
	if overwrite(d, rest) != raft.None && d.watch.Capabilities().Has(capability.FollowerReads) {
		read(d, follower, "at an isolated follower")
	}

	d.settle()
	old = overwrite(d, d.running())
	if old == raft.None || d.watch.Hidden() {
		return
	}
	rest = d.others(old)
	d.split(rest)
	leader = d.leaderAmong(rest, d.timeouts(patience))
	if leader != raft.None {
		read(d, leader, "at a new leader")
	}
	if d.readsMessages() {
		readWithLateReplies(d, true)
		for range attempts {
			readWithLateReplies(d, false)
		}
	}
}

// readWithLateReplies reads at a deposed leader whose followers' last replies were delayed. They arrive during the
// read, which they must not confirm, or else just before the next election, when they must not extend a lease.
func readWithLateReplies(d *driver, duringRead bool) {
	d.settle()
	old := overwrite(d, d.running())
	if old == raft.None {
		return
	}
	term, rest := d.trace.nodes[old].term, d.others(old)
	confirms := func(m *wire.Message) bool {
		return m.To == old && (m.Kind == wire.AppendReply || m.Kind == wire.HeartbeatReply) && m.Term <= term
	}
	from := d.trace.mark()
	replies := d.hold("replies", rest, just(old), confirms)
	d.await(from, d.heartbeats(1), func(e *event) bool { return e.delivered && e.From == old })
	d.wait(d.Play.Scenario.Network.Latency.Max) // for the other followers to receive theirs
	d.splitFor(func(m *wire.Message) bool { return !confirms(m) }, rest)
	if !duringRead {
		d.wait(max(d.cluster.ElectionTimeout.Min-d.heartbeats(1), 0))
		d.release(replies)
	}
	if overwrite(d, rest) == raft.None || d.over {
		return
	}
	call := d.clients.Get(old, contestedKey, d.timeouts(2))
	d.finish(d.moment(), call)
	d.release(replies)
	d.finish(d.heartbeats(2), call)
	d.saw("after late replies", min(1, d.trace.count(from, func(e *event) bool {
		return e.delivered && confirms(e.Message)
	})))
}

// contestedKey is the key that is overwritten and read.
const contestedKey = 0

// overwrite has a connected group write the contested key, and returns the node that acknowledged it, or raft.None.
func overwrite(d *driver, group []raft.NodeID) raft.NodeID {
	return d.commitWith(group, 1, func(id raft.NodeID) *workload.Call { return d.putKey(id, contestedKey) })
}

// read reads the contested key at a node, and counts that as a situation.
func read(d *driver, id raft.NodeID, what string) {
	if !d.over {
		d.finish(d.heartbeats(4), d.clients.Get(id, contestedKey, d.timeouts(2)))
		d.saw(what, 1)
	}
}
