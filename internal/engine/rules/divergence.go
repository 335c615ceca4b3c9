package rules

import (
	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/engine/workload"
	"raftsim/raft/raftdef"
)

// divergence is a cluster whose former leader is isolated with entries that the others have replaced.
type divergence struct {
	old, leader raftdef.NodeID
	// rest lists all nodes but old.
	rest []raftdef.NodeID
	// base is the end of the common log, and calls are the writes that wait at old.
	base  trace.Position
	calls []*workload.Call
}

// diverge isolates the leader with some writes, and has the other nodes commit others. It returns nil if that fails.
// The old leader's clock crawls, so that it still leads, and its clients and requests are still waiting.
func diverge(
	d *situation.Tester, old raftdef.NodeID, committed int, steps ...func(*situation.Tester, *divergence),
) *divergence {
	if old == raftdef.None {
		return nil
	}
	v := &divergence{old: old, rest: d.Others(old)}
	d.Split(v.rest)
	v.calls, v.base = d.StartWrites(old, driver.StaleWrites)
	d.Wait(d.Moment())
	for _, step := range steps {
		step(d, v)
	}
	d.Crawl(old)
	v.leader = d.Commit(v.rest, committed)
	if v.leader == raftdef.None || !d.Followed(v.leader, v.rest) {
		d.Missed("no leader took over from the isolated one")
		return nil
	}
	return v
}

// lengthen gets all the writes into the old leader's log. A leader that serves one client at a time takes the next
// write only when it gives up on the previous one.
func lengthen(d *situation.Tester, v *divergence) {
	long := func() bool { return d.Trace().Node(v.old).Led.Index >= v.base.Index+driver.StaleWrites }
	if d.Until(d.Heartbeats(1)+d.WriteDelay(driver.StaleWrites), long) {
		return
	}
	for i := 0; i < driver.StaleWrites && driver.Pending(v.calls) > 0 && d.Clients() != nil && !long(); i++ {
		d.Expire(v.old)
		d.Until(d.Heartbeats(1), long)
	}
}

// outgrow has a leader commit a write without one node, and reports whether it did. That node's clock is left alone.
func outgrow(d *situation.Tester, leader, behind raftdef.NodeID) bool {
	group := nodeset.Without(d.Voters(), behind)
	d.Split(group)
	d.Pace(driver.EvenClock, group...)
	return d.Finish(d.Timeouts(2), d.Put(leader)) > 0 && d.Followed(leader, group) && d.Leader() == leader
}
