package rules

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/fault"
	"raftsim/internal/model/capability"
	"raftsim/internal/wire"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

const snapshotDuringStall = "snapshot(s) reached a follower whose state machine had stalled"

// stallAroundSnapshots applies to a Raft that hands entries and snapshots to a state machine of raftsim's, from threads
// of its own. The order of those threads is random, so the trial is repeated.
func stallAroundSnapshots(d *situation.Tester) {
	if !d.Subject.Capabilities().Has(capability.Harnessed) || !d.Subject.Has(subject.SlowApply) {
		return
	}
	d.Evidence.Require(snapshotDuringStall)
	if !d.Allows(subject.FaultSlowApply) {
		d.Cannot(driver.Excluded(subject.FaultSlowApply).Reason, snapshotDuringStall)
		return
	}
	defer d.BeginTrial(snapshotDuringStall)()
	for i := 0; i <= driver.Attempts && !d.Unsettled(); i++ {
		snapshotOverStalledEntries(d, i%2)
	}
	d.MissedBecause("no snapshot reached the follower during the stall", snapshotDuringStall)
}

// snapshotOverStalledEntries stalls a follower's state machine within a batch of entries, just before a snapshot of its
// own. The leader's snapshots and later entries then arrive, and all of them compete for the state machine. The Raft is
// already offering the next entry by then, so with a lead of 1, that entry is the one which causes the snapshot.
func snapshotOverStalledEntries(d *situation.Tester, lead int) {
	const stall, beforeBatch = time.Hour, 3
	leader := restartAndSettle(d)
	if leader == raftdef.None {
		return
	}
	follower := d.Others(leader)[0]
	machine, ok := d.World().Process(follower).(nodeenv.Paceable)
	if !ok {
		return
	}
	d.Wait(d.Heartbeats(2))
	f := d.Open("apply", fmt.Sprintf("the state machine of %v stalls", follower), follower)
	base, stalled := int(d.Trace().Node(leader).Led.Index), false
	every := min(max(d.Cluster().SnapshotEvery, beforeBatch), d.SnapshotWrites())
	cost := func() time.Duration {
		f.Effects++
		stalled = f.Effects == 1 || f.Effects > beforeBatch && (base+f.Effects+lead)%every == 0
		if stalled {
			return stall
		}
		return 0
	}
	machine.PaceApply(cost) // entries pile up behind the first
	d.Fill(leader, 2*every)
	d.Wait(d.Heartbeats(2))
	machine.PaceApply(cost) // the Raft takes them as one batch
	d.Wait(d.Timeouts(1))

	arrived := sendOnlySnapshots(d, leader, follower) && stalled
	d.World().Faults().Close(f)
	if d.Over() {
		return
	}
	d.Note("the state machine of %v continues", follower)
	machine.PaceApply(func() time.Duration {
		return fault.ReportStall(d.World().Faults(), follower, d.Cluster().Heartbeat/4)
	})
	d.Wait(d.Timeouts(1))
	d.Play.RestoreApply(follower)
	if arrived && d.Settle() != raftdef.None {
		checked := slices.Contains(d.Subject.Capabilities().Monitored, failure.AppliedOutOfOrder.Check)
		d.SawTested(snapshotDuringStall, checked)
	}
}

// sendOnlySnapshots keeps entries from a follower until a snapshot has reached it, and reports whether one has.
func sendOnlySnapshots(d *situation.Tester, leader, follower raftdef.NodeID) bool {
	from := d.Trace().Mark()
	d.Hold("appends", d.Voters(), nodeset.Just(follower), trace.Kinds(wire.Append))
	d.Crawl(follower)
	d.Fill(leader, d.SnapshotWrites())
	snapshot := d.Await(from, d.Timeouts(driver.Patience), func(e *trace.Event) bool {
		return e.DeliveredTo(follower, wire.Snapshot)
	})
	d.EndFaults()
	d.Fill(leader, driver.FillBatch)
	d.Wait(d.Heartbeats(2))
	return snapshot != nil
}
