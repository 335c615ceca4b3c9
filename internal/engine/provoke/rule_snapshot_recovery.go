package provoke

import (
	"cmp"
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/raft"
	"raftsim/raft/kv"
	"raftsim/scenarios/subject"
)

const (
	restoredOverDeleted = "snapshot(s) without a key that the follower had"
	concurrentSnapshot  = "snapshot(s) taken during writes"
)

var _ = define(200, recoverFromSnapshots, rule.Rule{
	Name: rule.SnapshotRecovery, Title: "snapshots restore the state", Area: rule.StateMachine, Section: "§7",
	Nodes: 3, Needs: rule.Writes | rule.Compaction, Later: true,
	About: "A follower misses writes on slow disks, and gets a snapshot. Then all nodes restart. The replicas are " +
		"compared after each step.",
	Statements: []string{failure.RuleRecoverState},
	Symptoms:   stateMachineSymptoms(),
}, requires(tested(failure.RecoveredStateDiffers),
	rule.RestartFromSnapshot, rule.SnapshotOverState, restoredOverDeleted, concurrentSnapshot))

// repeatedWrites is the largest load that is repeated, so that restored nodes take snapshots in their turn.
const repeatedWrites = 2000

// snapshotTest is the state of [recoverFromSnapshots].
type snapshotTest struct {
	*replicas
	d    *tester
	load script.SnapshotLoad
}

func recoverFromSnapshots(d *tester) {
	r := newReplicas(d)
	if r == nil || !r.populate() {
		return
	}
	t := &snapshotTest{replicas: r, d: d, load: d.Load}
	t.load.Writes = cmp.Or(t.load.Writes, script.DefaultSnapshotWrites)
	t.requireWhatIsPossible()
	nodes := d.others()
	if t.cycle(nodes[0]) && t.load.Writes <= repeatedWrites && t.load.ValueSize == 0 && r.undelete() {
		t.cycle(nodes[1])
	}
}

// requireWhatIsPossible marks the situations that no seed can bring about.
func (t *snapshotTest) requireWhatIsPossible() {
	d := t.d
	d.mayRestart(rule.RestartFromSnapshot)
	if !d.Clients().Supports(kv.Delete) {
		t.futile(restoredOverDeleted, "the client has no delete", "add delete to the client, if the store has one")
	}
	switch {
	case !t.showsRepetition():
		t.futile(concurrentSnapshot, "the client has no operation whose result changes if it is applied twice",
			"add append or increment to the client, if the store has one")
	case !d.allows(subject.FaultSlowDisk):
		t.futile(concurrentSnapshot, "it needs the fault slow-disk, which is excluded", "")
	}
}

func (t *snapshotTest) futile(what, reason, remedy string) {
	*t.d.evidence.Require(what) = rule.Requirement{What: what, Reason: reason, Remedy: remedy, Futile: true}
}

// cycle keeps one node away during the load, and then restarts all nodes. It reports whether a snapshot was installed.
func (t *snapshotTest) cycle(absent raft.NodeID) bool {
	d, a := t.d, t.planAbsence(t.load)
	// The node leads last. So it has served reads of the old state, and its successor has no entries in flight to it.
	t.compare(absent)
	if t.converge() == raft.None {
		return false
	}
	switch caughtUp := a.run(absent); {
	case a.stuck():
		d.missed("a follower that was sent a snapshot did not catch up")
		t.checkProgress()
		return false
	case !caughtUp:
		d.evidence.Checkable = false
		t.missedSnapshot(a.whyNoSnapshot())
		return false
	case a.installed():
	case !a.opaque():
		t.missedSnapshot(a.whyNoSnapshot())
		if !a.tookSnapshot() {
			return false
		}
	default:
		const hidden = "the messages do not show whether a follower catches up by a snapshot"
		t.futile(rule.SnapshotOverState, hidden, "")
		t.futile(restoredOverDeleted, hidden, "")
		t.missedSnapshot(a.whyNoSnapshot())
	}
	t.checkRecoveries(a, absent)
	return a.installed()
}

func (t *snapshotTest) missedSnapshot(reason string) {
	t.d.missed(reason)
	t.d.evidence.NoSnapshot, t.d.evidence.Remedy = reason, snapshotRemedy()
}

// checkRecoveries compares the replicas after a node has caught up, and after each node has restarted.
func (t *snapshotTest) checkRecoveries(a *absence, absent raft.NodeID) {
	d, restored, overlapped := t.d, 0, false
	a.compareLoad()
	if a.installed() || a.opaque() {
		compared := slices.Contains(t.compare(raft.None), absent)
		if compared && a.installed() {
			restored++
			overlapped = a.installedOverlaps()
			d.sawTested(rule.SnapshotOverState, t.Notices(lostOldKeys))
			if a.coversDeletion() {
				d.sawTested(restoredOverDeleted, t.Notices(keptDeletedKeys))
			}
		}
	}
	if d.allows(subject.FaultCrash) {
		how := func(id raft.NodeID) string {
			if a.hasSnapshot(id) {
				return "restarted from its snapshot and log"
			}
			return restartedFromFiles(id)
		}
		for _, id := range t.restartAll(d.others(absent)[0], how) {
			if a.hasSnapshot(id) {
				restored++
				overlapped = overlapped || a.savedOverlaps(id)
				d.sawTested(rule.RestartFromSnapshot, t.Notices(lostOldKeys))
			}
		}
	}
	// If no sync of a snapshot lets writes pass, the most that can be done is to have writes waiting during one.
	if restored > 0 && !d.evidence.Require(concurrentSnapshot).Futile && (overlapped || a.writesWaited()) {
		d.sawTested(concurrentSnapshot, t.Notices(appliedTwice))
	}
	if a.installed() {
		t.checkProgress()
	}
}
