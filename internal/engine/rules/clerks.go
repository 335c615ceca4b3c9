package rules

import (
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/situation"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/operator"
	"raftsim/raft/raftdef"
)

// This file has the steps for a subject with clerks. Its host checks the handlers and the snapshots in every run, but
// few runs last long enough, or repeat one write often enough.

const (
	replacedRequest = "request(s) whose entry another leader replaced"
	overwrittenKey  = "series of writes of one key by one clerk"
)

// replaceWaitingEntries has an isolated leader start a write and a read, and its successor fill their indexes.
func replaceWaitingEntries(d *situation.Tester) {
	// slack covers the coarse clock of the check. The clerks that each node starts with may have added entries too.
	const slack, replacements = 2 * time.Second, 8
	old := d.Settle()
	if old == raftdef.None {
		return
	}
	if !hostChecked(d, old, failure.HandlerStuck) {
		d.Cannot("the clerk calls from other goroutines, so it may have stopped waiting for a handler", replacedRequest)
		// The host has cut some clerks off, and needs as long as the steps below to see whether they try another server.
		d.Wait(2 * (capability.HandlerLimit + slack))
		return
	}
	rest := d.Others(old)
	outwait := func() bool {
		d.Wait(capability.HandlerLimit + slack)
		defer d.Wait(d.Heartbeats(2))
		return d.Commit(d.Running(), 1) != raftdef.None
	}
	// The harness has delayed a handler after its Start. The end of the term may release one that has missed its entry.
	if !outwait() || d.Leader() != old {
		return
	}
	d.Split(rest)
	d.StartWrites(old, 1)
	d.ReadContested(old)
	leader := d.Commit(rest, 1)
	if leader == raftdef.None || !d.Fill(leader, replacements) {
		return
	}
	if d.Settle() != raftdef.None && outwait() {
		d.Saw(replacedRequest, 1)
	}
}

// overwriteOneKey makes enough writes for a snapshot to exceed its limit if it keeps three bytes of each.
func (t *snapshotTest) overwriteOneKey(d *situation.Tester) {
	const writes = 300
	leader := t.Converge()
	for range writes {
		if leader == raftdef.None || d.Finish(d.Timeouts(2), d.PutKey(leader, driver.ContestedKey)) == 0 {
			return
		}
	}
	if !hostChecked(d, leader, failure.SnapshotGrows) {
		d.Cannot("the service took too few snapshots during the series, or got other calls", overwrittenKey)
		return
	}
	d.Saw(overwrittenKey, 1)
}

// hostChecked reports whether the host of a running node has applied its check for a failure.
func hostChecked(d *situation.Tester, id raftdef.NodeID, kind *failure.Kind) bool {
	host, ok := d.World().Process(id).(operator.Monitored)
	return ok && host.Checked(kind.Code) > 0
}

// The requirements of these situations.
var (
	requiresReplacedRequest = situation.RequiresOfDesign(situation.Armed(failure.HandlerStuck), replacedRequest)
	requiresOverwrittenKey  = situation.RequiresOfDesign(situation.Armed(failure.SnapshotGrows), overwrittenKey)
)
