package provoke

import (
	"slices"

	"raftsim/internal/engine/workload"
	"raftsim/internal/model/capability"
	"raftsim/raft"
)

// This file provokes the rules about clients (Raft paper §8). Clocks keep their pace, so leases stay valid.

// showsCommit reports whether a wrong commit at a leader would have shown since a mark: in its messages, in its state,
// or in its answer to one of the calls.
func (d *driver) showsCommit(leader raft.NodeID, from mark, calls []*workload.Call) bool {
	return d.trace.count(from+1, func(e *event) bool { return e.leads(leader) }) > 0 ||
		d.watch.Capabilities().Has(capability.Indexes) ||
		d.watch.FindsWrites() && slices.ContainsFunc(calls, func(c *workload.Call) bool { return !c.Done })
}

// replacedWrites lets writes wait at an isolated leader. It then learns that other entries were committed in their
// place, and must not take that for their success.
func (d *driver) replacedWrites() {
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
	const key = 0
	overwrite := func(id raft.NodeID) *workload.Call { return d.putKey(id, key) }
	read := func(id raft.NodeID, what string) {
		if !d.over {
			d.finish(d.heartbeats(4), d.clients.Get(id, key, d.timeouts(2)))
			d.saw(what, 1)
		}
	}
	d.settle()
	old := d.commitWith(d.running(), 1, overwrite)
	if old == raft.None {
		d.missed("no write was acknowledged")
		return
	}
	rest := d.others(old)
	d.split(rest)
	if d.commitWith(rest, 1, overwrite) == raft.None {
		d.missed("no leader took over from the isolated one")
		return
	}
	read(old, "read(s) at a deposed leader")

	leader := d.settle()
	if leader == raft.None {
		return
	}
	follower := d.others(leader)[0]
	rest = without(d.voters(), follower)
	d.split(rest)
	if d.commitWith(rest, 1, overwrite) != raft.None && d.watch.Capabilities().Has(capability.FollowerReads) {
		read(follower, "at an isolated follower")
	}

	d.settle()
	old = d.commitWith(d.running(), 1, overwrite)
	if old == raft.None || d.watch.Hidden() {
		return
	}
	rest = d.others(old)
	d.split(rest)
	leader = d.leaderAmong(rest, d.timeouts(patience))
	if leader != raft.None {
		read(leader, "at a new leader")
	}
}
