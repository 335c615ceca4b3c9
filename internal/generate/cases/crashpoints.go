package cases

import (
	"fmt"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/scenarios/subject"
)

const (
	// repeatableWrites is the largest [SnapshotLoad] that the test of crash recovery can afford to repeat.
	repeatableWrites = 1500
	// crashSnapshotEvery is the threshold of a subject that takes it from the scenario.
	crashSnapshotEvery = 16
)

// CrashPath returns the scenario that tests crash recovery, for a subject that takes snapshots under a load.
func CrashPath(load SnapshotLoad) string { return new(crashCase(load)).Path() }

func crashCases() (all []Case) {
	for _, load := range SnapshotLoads() {
		all = append(all, crashCase(load))
	}
	return all
}

func crashCase(load SnapshotLoad) Case {
	r := rule.Named(rule.CrashRecovery)
	c := Case{Name: r.Name, Title: r.Title, Rule: r, about: r.About}
	if load.Writes == repeatableWrites {
		c.variant = load.Variant
	}
	c.write = func(w *writer) {
		w.rule(r)
		if w.caps.Has(capability.ServerFile) || w.under.Has(subject.Snapshots) {
			w.options = fmt.Sprint(", snapshot_every: ", crashSnapshotEvery)
		}
		if load.Writes == repeatableWrites {
			w.expect[len(w.expect)-1] += fmt.Sprint(", snapshot_writes: ", load.Writes)
		}
	}
	return c
}
