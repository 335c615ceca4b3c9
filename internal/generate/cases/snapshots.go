package cases

import (
	"fmt"
	"time"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// SnapshotLoad is one attempt to make a subject compact its log.
type SnapshotLoad struct {
	script.SnapshotLoad
	// Variant ends the name of the load's scenario. It is empty for the first.
	Variant string
	// OnlyAfterSnapshots is set if the load is worth its cost only for a subject that is known to take snapshots.
	OnlyAfterSnapshots bool
}

// SnapshotLoads returns the loads in the order in which they are tried. The counts exceed the defaults of common
// libraries: hashicorp/raft takes a snapshot after 8,192 entries and up to four minutes, and keeps 10,240 entries; the
// example of etcd's raft takes one after 10,000, and keeps as many.
func SnapshotLoads() []SnapshotLoad {
	const minutes, hour = 6 * time.Minute, 65 * time.Minute
	load := func(variant string, writes, size int, idle time.Duration) SnapshotLoad {
		amount := script.SnapshotLoad{Writes: writes, ValueSize: size, Idle: idle}
		return SnapshotLoad{SnapshotLoad: amount, Variant: variant}
	}
	longest := load("22000-writes", 22_000, 0, minutes)
	longest.OnlyAfterSnapshots = true
	return []SnapshotLoad{
		load("", script.DefaultSnapshotWrites, 0, 0),
		load("1500-writes", 1500, 0, minutes),
		load("11000-writes", 11_000, 0, minutes),
		longest,
		load("large-values", 600, 16<<10, hour),
	}
}

func snapshotCases() (all []Case) {
	for _, load := range SnapshotLoads() {
		all = append(all, load.testCase())
	}
	return all
}

// Path returns the name by which the load's scenario is loaded.
func (l SnapshotLoad) Path() string { return new(l.testCase()).Path() }

func (l SnapshotLoad) testCase() Case {
	r := rule.Named(rule.SnapshotRecovery)
	return Case{
		Name: r.Name, variant: l.Variant, Title: r.Title, Rule: r, about: r.About,
		write: func(w *writer) { w.snapshots(r, l.SnapshotLoad) },
	}
}

// snapshots lowers the threshold of a subject that takes it from the scenario, so that the load crosses it repeatedly.
func (w *writer) snapshots(r *rule.Rule, load script.SnapshotLoad) {
	const snapshotsPerLoad = 8
	w.rule(r)
	if w.caps.Has(capability.ServerFile) || w.under.Has(subject.Snapshots) {
		w.options = fmt.Sprint(", snapshot_every: ", load.Writes/snapshotsPerLoad)
	}
	want := &w.expect[len(w.expect)-1]
	*want += fmt.Sprint(", snapshot_writes: ", load.Writes)
	if load.ValueSize > 0 {
		*want += fmt.Sprintf(", snapshot_value_size: %dB", load.ValueSize)
	}
	if load.Idle > 0 {
		*want += fmt.Sprint(", snapshot_idle: ", load.Idle)
	}
}
