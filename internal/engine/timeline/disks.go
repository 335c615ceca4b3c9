package timeline

import (
	"raftsim/internal/model/script"
	"raftsim/sim"
)

// How the names of a node's files end, by what they hold; see packages wal and snapshot.
const (
	logFiles      = ".wal"
	snapshotFiles = ".snap"
)

// fates are those of the language in the world's words.
var fates = [...]sim.Fate{
	script.FateDrawn: sim.FateDrawn, script.FateKept: sim.FateKept, script.FateLost: sim.FateLost, script.FateTorn: sim.FateTorn,
}

// setDisks brings the disks that an entry changes to what they are to be now. It returns how many it set.
func (t *timeline) setDisks(e *entry) int {
	set := 0
	for _, id := range e.nodes {
		copied := t.p.World.Disk(id).Copied
		if !t.p.World.SetDisk(id, t.p.Disk(id)) {
			continue
		}
		set++
		if copied && !t.p.World.Disk(id).Copied {
			t.p.Watch.PutBack(id)
		}
	}
	return set
}

// mendDisks ends what an entry did to disks, and restarts those who gave up because of it. Who finds that its disk has rotted
// gives up again.
func (t *timeline) mendDisks(e *entry) {
	t.setDisks(e)
	t.endStall(e)
	for _, id := range e.nodes {
		if d := t.p.Disk(id); t.p.World.GaveUp(id) != nil && !d.Failing() {
			t.p.World.Restart(id)
		}
	}
}

// diskFaults is how often the disks of an entry have refused to write or failed to sync by now.
func (t *timeline) diskFaults(e *entry) int {
	faults := uint64(0)
	for _, id := range e.nodes {
		faults += t.p.World.DiskFaults(id)
	}
	return int(faults)
}

// metFaults says whether anything met the fault of an entry that makes disks fail.
func (t *timeline) metFaults(e *entry) bool {
	switch e.phase {
	case active:
		return t.diskFaults(e) > e.faults
	case done:
		if !e.Trigger.Ends() {
			return t.diskFaults(e) > e.faults
		}
	}
	return e.faults > 0
}

// rot flips a bit on each of the disks.
func (t *timeline) rot(e *entry, a script.RotDisk) {
	files := logFiles
	if a.Snapshot {
		files = snapshotFiles
	}
	for _, id := range e.nodes {
		if t.p.World.Rot(id, files) {
			e.effects++
		}
	}
}
