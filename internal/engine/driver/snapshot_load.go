package driver

import (
	"cmp"
	"time"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/operator"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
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

// AwaitSnapshotTimer follows those writes with the time or the request that the subject needs to take its snapshot.
// The leader may change meanwhile.
func (d *Driver) AwaitSnapshotTimer() {
	if d.Load.Idle > 0 && d.Allows(subject.FaultPause) {
		d.PauseAll(d.Load.Idle)
		d.Resume(d.Voters()...)
	} else if d.Load.Idle > 0 {
		d.Wait(d.Load.Idle)
	}
	if d.Load.Requested {
		d.RequestSnapshots(d.Running()...)
	}
	if d.Load.Writes > 0 || d.Load.Requested {
		d.Wait(d.Timeouts(2)) // as long as a load lingers
	}
}

// LoadGap returns the reason why a subject cannot be given a load, or the zero Gap.
func LoadGap(caps capability.Set, load script.SnapshotLoad) capability.Gap {
	if !load.Requested {
		return capability.Gap{}
	}
	return caps.Feature(subject.Snapshots)
}

// RequestSnapshots asks nodes for a snapshot, as an operator would. ended reports whether all have answered. A node may
// refuse, so only its files or messages show a snapshot.
func (d *Driver) RequestSnapshots(ids ...raftdef.NodeID) (ended func() bool) {
	pending, actions := 0, d.Watch().Capabilities().Operator
	for _, id := range ids {
		switch server, operated := d.World().Process(id).(operator.Server); {
		case d.Over() || !d.World().Up(id):
		case !operated:
			d.World().Compact(id)
		case actions != nil && actions.Snapshot != "":
			d.Note("%v runs the action %s", id, actions.Snapshot)
			pending++
			server.Run(actions.Snapshot, func(error) { pending-- })
		}
	}
	return func() bool { return pending == 0 }
}

// PauseAll lets time pass at no cost. The nodes stay paused.
func (d *Driver) PauseAll(idle time.Duration) {
	d.Note("all nodes pause for %v, so that their snapshot timers expire", idle)
	for _, id := range d.Running() {
		d.Pause(id)
	}
	d.Wait(idle)
}
