package cases

import (
	"cmp"
	"fmt"
	"time"

	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// RepeatableWrites is the largest [SnapshotLoad] that a test can afford to repeat.
const RepeatableWrites = 1500

// SnapshotLoad is one attempt to make a subject compact its log.
type SnapshotLoad struct {
	script.SnapshotLoad
	// Variant, if set, ends the name of a scenario that always has this load.
	Variant string
	// OnlyAfterSnapshots is set if the load is worth its cost only for a subject that is known to take snapshots.
	OnlyAfterSnapshots bool
}

// SnapshotLoads returns the loads in the order in which they are tried. The counts exceed the defaults of common
// libraries: hashicorp/raft takes a snapshot after 8,192 entries and up to four minutes, and keeps 10,240 entries; the
// example of etcd's raft takes one after 10,000, and keeps as many. A request comes last, because it leaves the
// code of the threshold untested.
func SnapshotLoads() []SnapshotLoad {
	const minutes, hour = 6 * time.Minute, 65 * time.Minute
	load := func(variant string, writes, size int, idle time.Duration) SnapshotLoad {
		amount := script.SnapshotLoad{Writes: writes, ValueSize: size, Idle: idle}
		return SnapshotLoad{SnapshotLoad: amount, Variant: variant}
	}
	longest := load("22000-writes", 22_000, 0, minutes)
	longest.OnlyAfterSnapshots = true
	requested := load("", rule.FewWrites, 0, 0)
	requested.Requested = true
	return []SnapshotLoad{
		load("", rule.FewWrites, 0, 0),
		load("", rule.FewWrites, 0, minutes),
		load("", 200, 0, 0),
		load("1500-writes", RepeatableWrites, 0, minutes),
		load("11000-writes", 11_000, 0, minutes),
		longest,
		load("large-values", 600, 16<<10, hour),
		requested,
	}
}

// Repeatable reports whether a test can afford to repeat the load.
func (l SnapshotLoad) Repeatable() bool { return l.Writes <= RepeatableWrites && l.ValueSize == 0 }

// Probe returns the scenario that tries the load.
func (l SnapshotLoad) Probe(under *subject.Subject, faults faultmodel.Selection) *script.Scenario {
	return At(RuleGroup+"/"+rule.SnapshotRecovery).WithLoad(l.SnapshotLoad).Scenario(under, 1, faults)
}

// variants returns the tests of rules whose names fix their loads.
func variants() (all []Case) {
	for _, c := range ruleCases() {
		for _, l := range SnapshotLoads() {
			if l.Variant != "" && (c.Name == rule.SnapshotRecovery || c.Name == rule.CrashRecovery && l.Repeatable()) {
				c.variant, c.load = l.Variant, l.SnapshotLoad
				all = append(all, c)
			}
		}
	}
	return all
}

// NeedsLoad reports whether the case should be given the load under which its subject takes a snapshot.
func (c *Case) NeedsLoad() bool {
	if c.Trial != nil {
		return interruption.Named(c.Trial.Activity).Snapshots
	}
	return c.Rule != nil && c.Rule.Needs&rule.Compaction != 0 && c.load.Writes == 0
}

// WithLoad returns a copy of the test of a rule that has a load.
func (c *Case) WithLoad(load script.SnapshotLoad) *Case {
	loaded := *c
	loaded.load = load
	return &loaded
}

// snapshots writes the load of a rule. It lowers the threshold of a subject that takes it from the scenario, so that
// the load crosses it repeatedly.
func (w *writer) snapshots(r *rule.Rule) {
	const snapshotsPerLoad = 8
	load, lowest := w.load, 8
	switch r.Name {
	case rule.SnapshotRecovery:
		load.Writes = cmp.Or(load.Writes, script.DefaultSnapshotWrites)
	case rule.CrashRecovery:
		lowest = 16 // leaves room for plain appends
	}
	if r.Needs&rule.Members != 0 {
		lowest = 16 // leaves room for the writes of one check
	}
	settable := w.under.Has(subject.Snapshots) && (r.Later || !w.caps.Has(capability.OwnFeatures))
	if settable || w.caps.Has(capability.ServerFile) {
		w.options = fmt.Sprint(", snapshot_every: ", max(load.Writes/snapshotsPerLoad, lowest))
	}
	if settable && r.Name == rule.SnapshotRecovery && load.ValueSize == 0 && w.caps.Has(capability.Internals) {
		w.options += ", snapshot_chunk: 128B" // so that a small state takes several chunks
	}
	want := &w.expect[len(w.expect)-1]
	if load.Writes > 0 {
		*want += fmt.Sprint(", snapshot_writes: ", load.Writes)
	}
	if load.ValueSize > 0 {
		*want += fmt.Sprintf(", snapshot_value_size: %dB", load.ValueSize)
	}
	if load.Idle > 0 {
		*want += fmt.Sprint(", snapshot_idle: ", load.Idle)
	}
	if load.Requested {
		*want += ", snapshot_requested: true"
	}
}
