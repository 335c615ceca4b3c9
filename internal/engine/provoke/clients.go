package provoke

import (
	"slices"

	"raftsim/internal/engine/workload"
	"raftsim/internal/model/capability"
	"raftsim/internal/wire"
	"raftsim/raft"
)

// This file provokes the rules about clients (Raft paper §8). Clocks keep their pace, so leases stay valid.

// showsCommit reports whether a wrong commit at a leader would have shown since a mark: in its messages, in its state,
// or in its answer to one of the calls.
func (d *driver) showsCommit(leader raft.NodeID, from mark, calls []*workload.Call) bool {
	return d.trace.count(from+1, func(e *event) bool { return e.leads(leader) }) > 0 ||
		d.watch.Capabilities().Has(capability.Indexes) ||
		d.findsWrites() && slices.ContainsFunc(calls, func(c *workload.Call) bool { return !c.Done })
}

// replacedWrites lets writes wait at an isolated leader. It then learns that other entries were committed in their
// place, and must not take that for their success.
func (d *driver) replacedWrites() {
	if d.watch.Capabilities().WritesOnlyAccepted {
		d.evidence.Checkable, d.evidence.Remedy = false, "answer a write with status 200 once it is committed"
		d.missed("writes are answered with 202 Accepted, which promises no commit")
		return
	}
	v := d.diverge(d.settle(), staleWrites)
	if v == nil {
		return
	}
	d.endFaults()
	d.finish(d.timeouts(1), v.calls...)
	if !d.checksWrites() {
		d.evidence.Checkable, d.evidence.Remedy = false, "add a linearizable read to the client"
		d.missed("the written values are not visible in the entries, and the client cannot read them")
		return
	}
	d.saw("write(s) at an isolated leader", len(v.calls))
	// A node that has applied its replaced entries shows them once it leads.
	leader := d.settle()
	if leader != raft.None && leader != v.old && d.readsMessages() {
		group := without(d.voters(), leader)
		d.split(group)
		d.elect(v.old, group)
		d.endFaults()
		d.wait(d.timeouts(1))
	}
}

// staleReads reads a key wherever its old value may linger: at a deposed leader, at an isolated follower, and at a new
// leader that has not learned of the latest commit.
func (d *driver) staleReads() {
	if !d.checksReads() {
		d.evidence.Checkable, d.evidence.Remedy = false, d.watch.Capabilities().Leader().Remedy
		d.missed("only the leader's reads are fresh, and nothing shows which node leads")
		return
	}
	d.settle()
	old := d.overwrite(d.running())
	if old == raft.None {
		d.missed("no write was acknowledged")
		return
	}
	rest := d.others(old)
	d.split(rest)
	if d.overwrite(rest) == raft.None {
		d.missed("no leader took over from the isolated one")
		return
	}
	d.read(old, "read(s) at a deposed leader")

	leader := d.settle()
	if leader == raft.None {
		return
	}
	follower := d.others(leader)[0]
	rest = without(d.voters(), follower)
	d.split(rest)
	if d.overwrite(rest) != raft.None && d.watch.Capabilities().Has(capability.FollowerReads) {
		d.read(follower, "at an isolated follower")
	}

	d.settle()
	old = d.overwrite(d.running())
	if old == raft.None || d.watch.Hidden() {
		return
	}
	rest = d.others(old)
	d.split(rest)
	leader = d.leaderAmong(rest, d.timeouts(patience))
	if leader != raft.None {
		d.read(leader, "at a new leader")
	}
	if d.readsMessages() {
		d.readWithLateReplies(true)
		for range attempts {
			d.readWithLateReplies(false)
		}
	}
}

// readWithLateReplies reads at a deposed leader whose followers' last replies were delayed. They arrive during the
// read, which they must not confirm, or else just before the next election, when they must not extend a lease.
func (d *driver) readWithLateReplies(duringRead bool) {
	d.settle()
	old := d.overwrite(d.running())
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
	if d.overwrite(rest) == raft.None || d.over {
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
func (d *driver) overwrite(group []raft.NodeID) raft.NodeID {
	return d.commitWith(group, 1, func(id raft.NodeID) *workload.Call { return d.putKey(id, contestedKey) })
}

// read reads the contested key at a node, and counts that as a situation.
func (d *driver) read(id raft.NodeID, what string) {
	if !d.over {
		d.finish(d.heartbeats(4), d.clients.Get(id, contestedKey, d.timeouts(2)))
		d.saw(what, 1)
	}
}
