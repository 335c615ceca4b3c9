package probe

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/workload"
	"raftsim/internal/model/script"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// This file puts a cluster under a load that reaches a snapshot threshold, whether that counts entries, bytes or time.

const (
	// MaxWriters bounds the writes in flight. Servers batch them, which makes each one cheap to simulate.
	MaxWriters = 64
	// The limit on the work of a load is a base, an amount for each write, and one unit for some bytes of its value; see
	// [operator.Metered]. A server that batches writes needs about half as much.
	baseWork, workPerWrite, bytesPerWork = 40_000, 6, 256
	// unbatchedWrites is the number of writes that the limit also grants to a server that does not batch.
	unbatchedWrites = 200
)

// bulkLoad writes in waves to a connected group. Each wave also has the operations that must not be applied twice.
type bulkLoad struct {
	script.SnapshotLoad
	r     *Replicas
	group []raftdef.NodeID
	syncs *snapshotSyncs
	// fillers has a key for each writer, and edits the changes that are still to be spread among the waves.
	fillers []item
	edits   []change
	// writer is the node that acknowledged the latest wave, and width the size of the next.
	writer         raftdef.NodeID
	width, written int
	workLimit      int64
	// problem says why the load has ended early, or is "".
	problem string
	// indexes spans the entries of the waves, and deletions has the span of each wave that deleted a key.
	indexes   span
	deletions []span
}

// span is the entries after one index, up to another.
type span struct{ after, last int64 }

func newBulkLoad(r *Replicas, load script.SnapshotLoad, fillers []item, syncs *snapshotSyncs) *bulkLoad {
	l := &bulkLoad{SnapshotLoad: load, r: r, syncs: syncs, fillers: fillers, edits: r.edits(), width: driver.Readers}
	l.renewLimit()
	return l
}

func (l *bulkLoad) renewLimit() {
	l.workLimit = l.r.d.Play.Work() + baseWork + int64(l.Writes)*(workPerWrite+int64(l.ValueSize)/bytesPerWork)
	l.workLimit += int64(min(l.Writes, unbatchedWrites)) * workPerMissedWrite
}

// logEnd returns the highest index that a leader has sent.
func logEnd(d *driver.Driver) (index int64) {
	for _, id := range d.Voters() {
		index = max(index, d.Trace().Node(id).Led.Index)
	}
	return index
}

// exhausted reports whether the load has reached its limit of work, and records that.
func (l *bulkLoad) exhausted() bool {
	over := l.r.d.Play.Work() > l.workLimit
	if over && l.problem == "" {
		l.problem = fmt.Sprintf("the test reached its limit of system calls after %d writes", l.written)
	}
	return over
}

// outOfReach reports whether the remaining writes would exceed the limit at the cost of those so far, and records that.
// began is the work before the first.
func (l *bulkLoad) outOfReach(began int64) bool {
	const sample = 400 // the first waves are small, and so cost more per write
	if l.written < sample || (l.r.d.Play.Work()-began)*int64(l.Writes)/int64(l.written) <= l.workLimit-began {
		return false
	}
	l.problem = describeWrites(l.SnapshotLoad) + " would exceed the test's limit of system calls"
	return true
}

// run makes the writes on slow disks, and then requests snapshots or lets the idle time pass.
func (l *bulkLoad) run(group []raftdef.NodeID) {
	d := l.r.d
	l.group, l.indexes.after = group, logEnd(d)
	d.Note("%s follow", describeWrites(l.SnapshotLoad))
	for _, id := range group {
		defer d.SlowDisk(id)()
	}
	l.syncs.stallFor(d.Cluster().ElectionTimeout.Min / 2)
	defer l.syncs.stallFor(0)
	edits, began := len(l.edits), d.Play.Work()
	for l.written < l.Writes || len(l.edits) > 0 {
		// The edits end early, so that a snapshot near the end of the load covers them.
		due := edits * min(l.written*5/4, l.Writes) / l.Writes
		if !l.wave(min(l.width, max(l.Writes-l.written, 0)), max(due-(edits-len(l.edits)), 0)) || l.outOfReach(began) {
			break
		}
	}
	if l.Requested && l.problem == "" {
		d.RequestSnapshots(group...)
	}
	l.linger()
	if l.Idle > 0 && l.problem == "" {
		l.idle()
		l.linger()
	}
	l.indexes.last = logEnd(d)
}

// idle lets the time pass after which a timer takes a snapshot. Paused nodes cost nothing, and their timers expire.
func (l *bulkLoad) idle() {
	d := l.r.d
	if !d.Allows(subject.FaultPause) {
		d.Until(l.Idle, func() bool { return l.syncs.stalling() || l.exhausted() })
		return
	}
	d.PauseAll(l.Idle)
	l.syncs.stallFor(d.Timeouts(driver.Patience)) // an election comes before the next write
	d.Resume(d.Voters()...)
	l.writer = raftdef.None
}

// linger writes now and then for a few timeouts, and without a break while a snapshot is being written.
func (l *bulkLoad) linger() {
	d := l.r.d
	end := d.World().Now() + d.Timeouts(2)
	// A subject may take a snapshot every few entries, so the waves could go on causing them.
	const maxWaves = 32
	for waves := 0; l.problem == "" && waves < maxWaves && (d.World().Now() < end || l.syncs.stalling()); waves++ {
		if !l.wave(1, 0) {
			return
		}
		d.Until(d.Timeouts(1)/2, l.syncs.stalling)
	}
}

// wave sends some writes and some of the edits at once, and waits for them. It reports whether the load can go on.
func (l *bulkLoad) wave(writes, edits int) bool {
	r, d := l.r, l.r.d
	for end := d.World().Now() + d.Timeouts(2*driver.Patience); d.World().Now() < end && !d.Over() && !l.exhausted(); {
		if l.writer == raftdef.None {
			l.writer, _ = r.mark(l.group)
			continue
		}
		batch := slices.Concat(l.edits[:edits], r.repeatable)
		for _, it := range l.fillers[:writes] {
			batch = append(batch, change{item: it, op: kv.Put, size: l.ValueSize})
		}
		var calls []*workload.Call
		for _, c := range batch {
			calls = append(calls, r.start(l.writer, c))
		}
		began, before := d.World().Now(), logEnd(d)
		if d.Finish(d.Timeouts(2), calls...) < len(calls) {
			l.writer, l.width = raftdef.None, max(l.width/2, 1)
			writes = min(writes, l.width)
			continue
		}
		if slices.ContainsFunc(batch, func(c change) bool { return c.op == kv.Delete }) {
			l.deletions = append(l.deletions, span{before, logEnd(d)})
		}
		l.edits, l.written = l.edits[edits:], l.written+writes
		l.adapt(d.World().Now() - began)
		l.syncs.wrote(began)
		return true
	}
	if l.problem == "" {
		l.problem = fmt.Sprintf("the cluster stopped serving the load after %d writes", l.written)
	}
	return false
}

// adapt sizes the waves so that they do not delay heartbeats, and so that even a small load has several.
func (l *bulkLoad) adapt(took time.Duration) {
	const minWaves = 12
	switch timeout := l.r.d.Cluster().ElectionTimeout.Min; {
	case took > timeout:
		l.width = max(l.width/2, 1)
	case took < timeout/2:
		l.width = min(2*l.width, len(l.fillers), max(l.Writes/minWaves, 1))
	}
}

func describeWrites(load script.SnapshotLoad) string {
	if load.ValueSize > 0 {
		return fmt.Sprintf("%d writes of %d bytes", load.Writes, load.ValueSize)
	}
	return fmt.Sprintf("%d writes", load.Writes)
}

// describeLoad returns a phrase such as "1500 writes and 6m0s of idle time".
func describeLoad(load script.SnapshotLoad) string {
	if load.Idle == 0 {
		return describeWrites(load)
	}
	return fmt.Sprintf("%s and %v of idle time", describeWrites(load), load.Idle)
}
