package provoke

import (
	"raftsim/internal/engine/workload"
	"raftsim/raft"
)

// divergence is a cluster whose former leader is isolated with entries that the others have replaced.
type divergence struct {
	old, leader raft.NodeID
	// rest lists all nodes but old.
	rest []raft.NodeID
	// base is the end of the common log, and calls are the writes that wait at old.
	base  position
	calls []*workload.Call
}

// diverge isolates the leader with some writes, and has the other nodes commit others. It returns nil if that fails.
// The old leader's clock crawls, so that it still leads, and its clients and requests are still waiting.
func diverge(d *tester, old raft.NodeID, committed int, steps ...func(*tester, *divergence)) *divergence {
	if old == raft.None {
		return nil
	}
	v := &divergence{old: old, rest: d.others(old)}
	d.split(v.rest)
	v.calls, v.base = d.startWrites(old, staleWrites)
	d.wait(d.moment())
	for _, step := range steps {
		step(d, v)
	}
	d.crawl(old)
	v.leader = d.commit(v.rest, committed)
	if v.leader == raft.None || !d.followed(v.leader, v.rest) {
		d.missed("no leader took over from the isolated one")
		return nil
	}
	return v
}

// lengthen gets all the writes into the old leader's log. A leader that serves one client at a time takes the next
// write only when it gives up on the previous one.
func lengthen(d *tester, v *divergence) {
	long := func() bool { return d.Trace().Node(v.old).led.index >= v.base.index+staleWrites }
	if d.until(d.heartbeats(1)+d.WriteDelay(staleWrites), long) {
		return
	}
	for i := 0; i < staleWrites && pending(v.calls) > 0 && d.Clients() != nil && !long(); i++ {
		d.expire(v.old)
		d.until(d.heartbeats(1), long)
	}
}

// outgrow has a leader commit a write without one node, and reports whether it did. That node's clock is left alone.
func outgrow(d *tester, leader, behind raft.NodeID) bool {
	group := without(d.voters(), behind)
	d.split(group)
	d.pace(evenClock, group...)
	return d.finish(d.timeouts(2), d.put(leader)) > 0 && d.followed(leader, group) && d.leader() == leader
}
