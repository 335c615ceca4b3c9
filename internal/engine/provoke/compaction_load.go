package provoke

import (
	"cmp"
	"fmt"
	"time"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// This file finds out whether a load leads to a snapshot, and applies the load that does in the tests of rules.

// Sighting is what one load has shown of a subject's snapshots. It is zero if the cluster did not work.
type Sighting struct {
	// Sent is set if a follower that had missed the load got a snapshot, and Taken if a node's files show one.
	Sent, Taken bool
	// Opaque is set if the messages would not show a transfer.
	Opaque bool
	// Overloaded is set if the load was too much for the subject, or too expensive to simulate.
	Overloaded bool
	// Entries is the length of the log at the first transfer, or else after the load.
	Entries int
	// Reason says why no snapshot was sent.
	Reason string
}

// TryLoad keeps a node away during the load of a rule, and looks for snapshots.
func TryLoad(env Env, want script.Rule) Sighting {
	startGroup(env)
	d := newDriver(env, want.Without)
	defer d.trace.detach()
	if d.clients == nil || !env.Heal() || len(d.voters()) < 3 {
		return Sighting{}
	}
	r, syncs := newData(d), watchSyncs(d)
	leader := r.converge()
	if leader == raft.None {
		return Sighting{}
	}
	t := &snapshotTest{replicas: r, load: want.Load, fillers: r.newKeys(maxWriters)}
	back, load, caughtUp := t.missLoad(leader, syncs)
	if load.written == 0 {
		return Sighting{}
	}
	entries := load.indexes.last
	if first := d.trace.first(0, func(e *event) bool { return e.sentBy(e.From, wire.Snapshot) }); first != nil {
		entries = min(entries, max(first.Index, first.node.led.index)+fillBatch)
	}
	return Sighting{
		Sent: back.installed || back.sent != nil, Taken: syncs.tookSnapshot(), Opaque: back.opaque, Overloaded: !caughtUp,
		Entries: int(entries), Reason: t.whyNoSnapshot(back, load, caughtUp),
	}
}

// snapshotWrites returns the number of writes within which the subject compacts its log.
func (d *driver) snapshotWrites() int { return cmp.Or(d.load.Writes, rule.FewWrites) }

// awaitAbsence precedes those writes if a follower is to miss them. A server may keep its log for the followers that
// have answered lately, so the leader needs time to notice that this one is gone.
func (d *driver) awaitAbsence() {
	if d.Subject.Capabilities().Has(capability.Costly) {
		d.wait(d.timeouts(2))
	}
}

// awaitSnapshotTimer follows those writes with the time that the subject needs to take its snapshot. The leader may
// change meanwhile.
func (d *driver) awaitSnapshotTimer() {
	if d.load.Idle > 0 && d.allows(subject.FaultPause) {
		d.pauseAll(d.load.Idle)
		d.resume(d.voters()...)
	} else if d.load.Idle > 0 {
		d.wait(d.load.Idle)
	}
	if d.load.Writes > 0 {
		d.wait(d.timeouts(2)) // as long as a load lingers
	}
}

// pauseAll lets time pass at no cost. The nodes stay paused.
func (d *driver) pauseAll(idle time.Duration) {
	d.note("all nodes pause for %v, so that their snapshot timers expire", idle)
	for _, id := range d.running() {
		d.pause(id)
	}
	d.wait(idle)
}

// snapshotRemedy is the same for every rule that needs a snapshot, so that a result gives it once.
func snapshotRemedy() string {
	return fmt.Sprintf("if the server takes snapshots, set its threshold and retained log below %d entries",
		rule.FewWrites)
}

// lacksSnapshot records that some situations did not arise because the load has led to no snapshot.
func lacksSnapshot(d *driver, whats ...string) {
	d.evidence.NoSnapshot = fmt.Sprintf("no snapshot was sent to a follower that was %d entries behind",
		d.snapshotWrites())
	cannotUntil(d, d.evidence.NoSnapshot, snapshotRemedy(), whats...)
}
