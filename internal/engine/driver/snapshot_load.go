package driver

import (
	"cmp"
	"time"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/scenarios/subject"
)

// This file applies the load under which the subject takes snapshots.

// SnapshotWrites returns the number of writes within which the subject compacts its log.
func (d *Driver) SnapshotWrites() int { return cmp.Or(d.Load.Writes, rule.FewWrites) }

// AwaitAbsence precedes those writes if a follower is to miss them. A server may keep its log for the followers that
// have answered lately, so the leader needs time to notice that this one is gone.
func (d *Driver) AwaitAbsence() {
	if d.Subject.Capabilities().Has(capability.Costly) {
		d.Wait(d.Timeouts(2))
	}
}

// AwaitSnapshotTimer follows those writes with the time that the subject needs to take its snapshot. The leader may
// change meanwhile.
func (d *Driver) AwaitSnapshotTimer() {
	if d.Load.Idle > 0 && d.Allows(subject.FaultPause) {
		d.PauseAll(d.Load.Idle)
		d.Resume(d.Voters()...)
	} else if d.Load.Idle > 0 {
		d.Wait(d.Load.Idle)
	}
	if d.Load.Writes > 0 {
		d.Wait(d.Timeouts(2)) // as long as a load lingers
	}
}

// PauseAll lets time pass at no cost. The nodes stay paused.
func (d *Driver) PauseAll(idle time.Duration) {
	d.Note("all nodes pause for %v, so that their snapshot timers expire", idle)
	for _, id := range d.Running() {
		d.Pause(id)
	}
	d.Wait(idle)
}
