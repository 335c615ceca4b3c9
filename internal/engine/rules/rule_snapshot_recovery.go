package rules

import (
	"cmp"
	"slices"

	"raftsim/internal/engine/probe"
	"raftsim/internal/engine/situation"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

const (
	restoredOverDeleted = "snapshot(s) without a key that the follower had"
	concurrentSnapshot  = "snapshot(s) taken during writes"
	chunkRepeated       = "snapshot chunk(s) arrived again"
	transferReplaced    = "snapshot(s) arrived after a part of another"
	transferRestarted   = "restart(s) between the chunks of a snapshot"
)

var _ = situation.Define(200, recoverFromSnapshots, rule.Rule{
	Name: rule.SnapshotRecovery, Title: "snapshots restore the state", Area: rule.StateMachine, Section: "§7",
	Nodes: 3, Needs: rule.Writes | rule.Compaction, Later: true, WrongReads: true,
	About: "A follower misses writes on slow disks, and gets a snapshot. Then all nodes restart. A transfer in " +
		"chunks is repeated and abandoned. The replicas are compared after each step.",
	Statements: []string{failure.RuleRecoverState},
	Symptoms:   append(stateMachineSymptoms(), "refinement/wrong-snapshot-sent"),
},
	situation.Requires(situation.Tested(failure.RecoveredStateDiffers),
		rule.RestartFromSnapshot, rule.SnapshotOverState, restoredOverDeleted, concurrentSnapshot),
	situation.RequiresOfDesign(situation.Tested(failure.RecoveredStateDiffers), chunkRepeated),
	situation.RequiresOfDesign(situation.Tested(failure.RecoveredStateDiffers), transferReplaced),
	situation.RequiresOfDesign(situation.Armed(chunkKeepsTimer), slowChunks),
	situation.RequiresOfDesign(situation.Tested(failure.RecoveredStateDiffers), transferRestarted),
	requiresOverwrittenKey,
)

// repeatedWrites is the largest load that is repeated, so that restored nodes take snapshots in their turn.
const repeatedWrites = 2000

// snapshotTest is the state of [recoverFromSnapshots].
type snapshotTest struct {
	*probe.Replicas
	d    *situation.Tester
	load script.SnapshotLoad
	// restarts is [probe.Absence].Restarts.
	restarts bool
	// enlarged is set once some keys have large values, which later writes must keep.
	enlarged bool
}

func recoverFromSnapshots(d *situation.Tester) {
	r := newReplicas(d)
	if r == nil || !r.Populate() {
		return
	}
	t := &snapshotTest{Replicas: r, d: d, load: d.Load}
	t.load.Writes = cmp.Or(t.load.Writes, script.DefaultSnapshotWrites)
	t.requireWhatIsPossible()
	nodes := d.Others()
	if t.cycle(nodes[0]) && t.load.Writes <= repeatedWrites && t.load.ValueSize == 0 && r.Undelete() {
		t.cycle(nodes[1])
		if d.Subject.Capabilities().Has(capability.Clerks) {
			d.Try(t.overwriteOneKey, "no leader served the whole series", overwrittenKey)
		}
		t.disturbChunks()
	}
	t.restartAtSnapshot()
}

// requireWhatIsPossible marks the situations that no seed can bring about.
func (t *snapshotTest) requireWhatIsPossible() {
	d := t.d
	d.MayRestart(rule.RestartFromSnapshot)
	switch {
	case d.Clients().Supports(kv.Delete):
	case d.Subject.Capabilities().Has(capability.Harnessed):
		d.Moot("the lab's service has no delete", restoredOverDeleted)
	default:
		t.futile(restoredOverDeleted, "the client has no delete", "add delete to the client, if the store has one")
	}
	switch {
	case !t.ShowsRepetition():
		t.futile(concurrentSnapshot, "the client has no operation whose result changes if it is applied twice",
			"add append or increment to the client, if the store has one")
	case !d.Allows(subject.FaultSlowDisk):
		t.futile(concurrentSnapshot, "it needs the fault slow-disk, which is excluded", "")
	}
}

func (t *snapshotTest) futile(what, reason, remedy string) {
	if t.d.Subject.Capabilities().Has(capability.Harnessed) { // its client is fixed
		remedy = ""
	}
	*t.d.Evidence.Require(what) = rule.Requirement{What: what, Reason: reason, Remedy: remedy, Futile: true}
}

// cycle keeps one node away during the load, and then restarts all nodes. It reports whether a snapshot was installed.
func (t *snapshotTest) cycle(absent raftdef.NodeID) bool {
	d, a := t.d, t.PlanAbsence(t.load)
	a.Restarts = t.restarts
	// The node leads last. So it has served reads of the old state, and its successor has no entries in flight to it.
	t.Compare(absent)
	if t.Converge() == raftdef.None {
		return false
	}
	switch caughtUp := a.Run(absent); {
	case a.LeftBehind() && !a.Stuck():
		d.Missed(a.WhyNoSnapshot())
		t.CheckProgress()
		return false
	case a.Stuck():
		d.Missed("a follower that was sent a snapshot did not catch up")
		t.CheckProgress()
		return false
	case !caughtUp:
		d.Evidence.Checkable = false
		t.missedSnapshot(a.WhyNoSnapshot())
		return false
	case a.Installed():
	case a.Overtaken() && !t.restarts && d.Allows(subject.FaultCrash):
		t.restarts = true
		return t.Undelete() && t.cycle(absent)
	case !a.Opaque():
		t.missedSnapshot(a.WhyNoSnapshot())
		if !a.TookSnapshot() {
			return false
		}
	default:
		const hidden = "the messages do not show whether a follower catches up by a snapshot"
		t.futile(rule.SnapshotOverState, hidden, "")
		t.futile(restoredOverDeleted, hidden, "")
		t.missedSnapshot(a.WhyNoSnapshot())
	}
	t.checkRecoveries(a, absent)
	return a.Installed()
}

func (t *snapshotTest) missedSnapshot(reason string) {
	t.d.Missed(reason)
	t.d.Evidence.NoSnapshot, t.d.Evidence.Remedy = reason, probe.SnapshotRemedy(t.d.Subject.Capabilities())
}

// checkRecoveries compares the replicas after a node has caught up, and after each node has restarted.
func (t *snapshotTest) checkRecoveries(a *probe.Absence, absent raftdef.NodeID) {
	d, restored, overlapped := t.d, 0, false
	a.CompareLoad()
	if a.Installed() || a.Opaque() {
		compared := slices.Contains(t.Compare(raftdef.None), absent)
		if compared && a.Installed() {
			restored++
			overlapped = a.InstalledOverlaps()
			d.SawTested(rule.SnapshotOverState, t.Notices(probe.LostOldKeys))
			if a.CoversDeletion() {
				d.SawTested(restoredOverDeleted, t.Notices(probe.KeptDeletedKeys))
			}
		}
	}
	if d.Allows(subject.FaultCrash) {
		how := func(id raftdef.NodeID) string {
			if a.HasSnapshot(id) {
				return "restarted from its snapshot and log"
			}
			return restartedFromFiles(id)
		}
		for _, id := range t.RestartAll(d.Others(absent)[0], how) {
			if a.HasSnapshot(id) {
				restored++
				overlapped = overlapped || a.SavedOverlaps(id)
				d.SawTested(rule.RestartFromSnapshot, t.Notices(probe.LostOldKeys))
			}
		}
	}
	// If no sync of a snapshot lets writes pass, the most that can be done is to have writes waiting during one.
	if restored > 0 && !d.Evidence.Require(concurrentSnapshot).Futile && (overlapped || a.WritesWaited()) {
		d.SawTested(concurrentSnapshot, t.Notices(probe.AppliedTwice))
	}
	if a.Installed() {
		t.CheckProgress()
	}
}
