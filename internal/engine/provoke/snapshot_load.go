package provoke

import (
	"cmp"
	"time"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/scenarios/subject"
)

// This file applies the load under which the subject takes snapshots.

// snapshotWrites returns the number of writes within which the subject compacts its log.
func (d *driver) snapshotWrites() int { return cmp.Or(d.Load.Writes, rule.FewWrites) }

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
	if d.Load.Idle > 0 && d.allows(subject.FaultPause) {
		d.pauseAll(d.Load.Idle)
		d.resume(d.voters()...)
	} else if d.Load.Idle > 0 {
		d.wait(d.Load.Idle)
	}
	if d.Load.Writes > 0 {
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
