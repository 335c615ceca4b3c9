package probe

import (
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/trace"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// This file continues a run until a leader sends a snapshot. Few scenarios write enough to reach a server's threshold.

// workPerMissedWrite bounds the average work of a write; see [operator.Metered]. A server without snapshots may save
// or resend its whole log for each write, and would need minutes of CPU time and gigabytes of memory for a long one.
const workPerMissedWrite = 150

// transferLoad makes the writes that a follower misses, within a limit of work.
type transferLoad struct {
	d         *driver.Driver
	workLimit int64
	written   int
	limited   bool
}

// SnapshotTransfer keeps a follower away during the audit's writes, so that the leader sends it a snapshot. A generated
// scenario takes their number from the subject's survey. It does nothing if the run has had a snapshot. It returns the
// number of writes after which the rest became too expensive to simulate, or 0.
func SnapshotTransfer(env driver.Env, want script.Audit) (limitedTo int) {
	if want.SnapshotWrites == 0 || env.Play.Watch.SnapshotsSent() > 0 {
		return 0
	}
	d := driver.New(env, want.Without)
	defer d.Close()
	_, decoded := d.Watch().Wire(1)
	separable := d.Allows(subject.FaultCrash) || d.Allows(subject.FaultDelay)
	if !decoded || d.Clients() == nil || !separable || !env.Heal() || len(d.Voters()) < 3 {
		return 0
	}
	total := want.SnapshotWrites
	d.Note("a follower misses %d writes, so that it needs a snapshot", total)
	load := &transferLoad{d: d, workLimit: d.Play.Work() + baseWork + int64(total)*workPerMissedWrite}
	if snapshot := missWrites(load, total); snapshot != nil {
		interrupt(d, snapshot)
	}
	d.Recover()
	if load.limited {
		return load.written
	}
	return 0
}

// fill makes some writes, for as long as they are served. Once they have passed the usual thresholds of a server under
// test, it stops if the remaining ones would exceed the limit at the cost of the latest.
func (l *transferLoad) fill(leader raftdef.NodeID, writes int) {
	const sample, usualThreshold = 48, 250
	for l.written < writes && !l.limited {
		began, count := l.d.Play.Work(), min(writes-l.written, sample)
		if !l.d.Fill(leader, count) {
			return
		}
		l.written += count
		expected := l.d.Play.Work()
		if l.written >= usualThreshold {
			expected += (expected - began) * int64(writes-l.written) / sample
		}
		l.limited = l.written < writes && expected > l.workLimit
	}
}

// missWrites has a follower miss some writes and return. It returns the snapshot that the follower is sent, or nil.
func missWrites(load *transferLoad, writes int) *trace.Event {
	d := load.d
	leader := d.Settle()
	if leader == raftdef.None {
		return nil
	}
	from, follower := d.Trace().Mark(), d.Others(leader)[0]
	if d.Allows(subject.FaultCrash) {
		d.Crash(follower)
	} else {
		d.Split(nodeset.Without(d.Voters(), follower))
	}
	d.AwaitAbsence()
	load.fill(leader, writes)
	end := d.Trace().Node(leader).Led
	d.EndFaults()
	d.Restart(follower)
	first := d.Await(from, d.Timeouts(driver.Patience)+d.BootTime(), func(e *trace.Event) bool {
		return e.DeliveredTo(follower, wire.Snapshot) || e.From == follower && e.Acknowledges() >= end.Index
	})
	if first == nil || first.Kind != wire.Snapshot {
		return nil
	}
	return first
}

// interrupt may cut the power of the sender or the receiver of a snapshot that has just arrived.
func interrupt(d *driver.Driver, snapshot *trace.Event) {
	if !d.Allows(subject.FaultCrash) {
		return
	}
	switch receiver := snapshot.To; d.World().Draw("snapshot fault", 4) {
	case 1:
		d.Wait(time.Duration(d.World().Draw("snapshot fault delay", uint64(d.Moment()))))
		d.Crash(receiver)
	case 2:
		d.Await(snapshot.Place, d.Timeouts(1), func(e *trace.Event) bool {
			return e.From == receiver && e.Acknowledges() > 0
		})
		d.Crash(receiver)
	case 3:
		d.Crash(snapshot.From)
	}
	d.Wait(driver.Outage)
}
