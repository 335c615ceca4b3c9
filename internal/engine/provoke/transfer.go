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

// workPerMissedWrite bounds the average work of a write; see [operator.Metered]. A server without snapshots may save
// or resend its whole log for each write, and would need minutes of CPU time and gigabytes of memory for a long one.
const workPerMissedWrite = 150

// Transfer is the outcome of [SnapshotTransfer].
type Transfer struct {
	Faults []timeline.Fault
	// LimitedTo is the number of writes after which the rest became too expensive to simulate, or 0.
	LimitedTo int
}

// transferLoad makes the writes that a follower misses, within a limit of work.
type transferLoad struct {
	d         *driver
	workLimit int64
	written   int
	limited   bool
}

// SnapshotTransfer keeps a follower away during more and more writes, until the leader sends it a snapshot or the
// audit's writes are used up. It does nothing if the run has had a snapshot.
func SnapshotTransfer(env Env, want script.Audit) (t Transfer) {
	if want.SnapshotWrites == 0 || env.Play.Watch.SnapshotsSent() > 0 {
		return t
	}
	d := newDriver(env, want.Without)
	defer d.trace.detach()
	_, decoded := d.watch.Wire(1)
	separable := d.allows(subject.FaultCrash) || d.allows(subject.FaultDelay)
	if !decoded || d.clients == nil || !separable || !env.Heal() || len(d.voters()) < 3 {
		return t
	}
	d.note("up to %d writes follow, until a snapshot is sent", want.SnapshotWrites)
	// The threshold is unknown, so each absence is five times as long as the previous one.
	total := want.SnapshotWrites
	load := &transferLoad{d: d, workLimit: work(d) + baseWork + int64(total)*workPerMissedWrite}
	for _, writes := range []int{total / 31, 5 * total / 31, total - total/31 - 5*total/31} {
		snapshot, ok := missWrites(load, writes)
		if snapshot != nil {
			interrupt(d, snapshot)
		}
		if snapshot != nil || !ok {
			break
		}
	}
	d.recover()
	if load.limited {
		t.LimitedTo = load.written
	}
	t.Faults = d.faults
	return t
}

// fill makes some writes, and reports whether all were served. It stops as soon as the remaining ones would exceed the
// limit at the cost of the latest.
func (l *transferLoad) fill(leader raft.NodeID, writes int) bool {
	const sample = 48
	for writes > 0 {
		began, count := work(l.d), min(writes, sample)
		if !l.d.fill(leader, count) {
			return false
		}
		writes, l.written = writes-count, l.written+count
		now := work(l.d)
		if writes > 0 && now+(now-began)*int64(writes)/sample > l.workLimit {
			l.d.note("the remaining writes would exceed the limit of system calls")
			l.limited = true
			return false
		}
	}
	return true
}

// missWrites has a follower miss some writes and return. It returns the snapshot that the follower is sent, or nil, and
// reports whether the cluster served the writes.
func missWrites(load *transferLoad, writes int) (snapshot *event, ok bool) {
	d := load.d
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
	ok = load.fill(leader, writes)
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
