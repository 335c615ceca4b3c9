package provoke

import (
	"time"

	"raftsim/internal/engine/timeline"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// This file continues a run until a leader sends a snapshot. Few scenarios write enough to reach a server's threshold.

// SnapshotTransfer keeps a follower away during more and more writes, until the leader sends it a snapshot or the
// audit's writes are used up. It does nothing if the run has had a snapshot. It returns the faults that it injected.
func SnapshotTransfer(env Env, want script.Audit) []timeline.Fault {
	if want.SnapshotWrites == 0 || env.Play.Watch.SnapshotsSent() > 0 {
		return nil
	}
	d := newDriver(env, want.Without)
	defer d.trace.detach()
	_, decoded := d.watch.Wire(1)
	separable := d.allows(subject.FaultCrash) || d.allows(subject.FaultDelay)
	if !decoded || d.clients == nil || !separable || !env.Heal() || len(d.voters()) < 3 {
		return nil
	}
	d.note("up to %d writes follow, until a snapshot is sent", want.SnapshotWrites)
	// The threshold is unknown, so each absence is five times as long as the previous one.
	total := want.SnapshotWrites
	for _, writes := range []int{total / 31, 5 * total / 31, total - total/31 - 5*total/31} {
		snapshot, ok := missWrites(d, writes)
		if snapshot != nil {
			interrupt(d, snapshot)
		}
		if snapshot != nil || !ok {
			break
		}
	}
	d.recover()
	return d.faults
}

// missWrites has a follower miss some writes and return. It returns the snapshot that the follower is sent, or nil, and
// reports whether the cluster served the writes.
func missWrites(d *driver, writes int) (snapshot *event, ok bool) {
	leader := d.settle()
	if leader == raft.None {
		return nil, false
	}
	from, follower := d.trace.mark(), d.others(leader)[0]
	if d.allows(subject.FaultCrash) {
		d.crash(follower)
	} else {
		d.split(without(d.voters(), follower))
	}
	ok = d.fill(leader, writes)
	end := d.trace.nodes[leader].led
	d.endFaults()
	d.restart(follower)
	first := d.await(from, d.timeouts(patience)+d.bootTime(), func(e *event) bool {
		return e.deliveredTo(follower, wire.Snapshot) || e.From == follower && e.acknowledges() >= end.index
	})
	if first == nil || first.Kind != wire.Snapshot {
		return nil, ok
	}
	return first, ok
}

// interrupt may cut the power of the sender or the receiver of a snapshot that has just arrived.
func interrupt(d *driver, snapshot *event) {
	if !d.allows(subject.FaultCrash) {
		return
	}
	switch receiver := snapshot.To; d.world.Draw("snapshot fault", 4) {
	case 1:
		d.wait(time.Duration(d.world.Draw("snapshot fault delay", uint64(d.moment()))))
		d.crash(receiver)
	case 2:
		d.await(snapshot.place, d.timeouts(1), func(e *event) bool { return e.From == receiver && e.acknowledges() > 0 })
		d.crash(receiver)
	case 3:
		d.crash(snapshot.From)
	}
	d.wait(outage)
}
