package cases

import (
	"fmt"

	"raftsim/internal/model/interruption"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
)

// trialKeys gives each write of the probes a fresh key.
const trialKeys = 64

// InterruptPaths returns the paths of the activities of the sweep.
func InterruptPaths() (paths []string) {
	for _, name := range interruption.Names() {
		paths = append(paths, interruption.Trial{Activity: name}.Path())
	}
	return paths
}

// trialCase returns the scenario of a trial. Its cluster starts without faults, and the expectation does the rest.
func trialCase(t interruption.Trial) *Case {
	return &Case{
		Name: t.Path(), Title: "interrupted " + t.Activity, Trial: &t, about: interruption.Named(t.Activity).About,
		Happened: "no check failed", write: func(w *writer) { w.trial(t) },
	}
}

// compacts reports whether the nodes should take snapshots in a trial. A backlog leads to some, unless the activity
// is about sending its entries.
func compacts(t interruption.Trial) bool {
	return interruption.Named(t.Activity).Snapshots ||
		t.Backlog > 0 && t.Activity != interruption.CatchUp && t.Activity != interruption.Repair
}

func (w *writer) trial(t interruption.Trial) {
	if w.caps.Cluster.Size == 0 && !w.sized {
		w.nodes = interruption.Named(t.Activity).Nodes
		if most := w.caps.MaxVoters; most > 0 {
			w.nodes = min(w.nodes, most)
		}
	}
	changesMembers := interruption.Named(t.Activity).ChangesMembers || interruption.Named(t.Then).ChangesMembers
	w.clients, w.keys, w.end = 0, trialKeys+2*t.Backlog, w.testStart(changesMembers)
	want := "interrupt: " + t.Activity + w.excluding(script.SweepFaults())
	if t.Backlog > 0 {
		want += fmt.Sprint(", backlog: ", t.Backlog)
	}
	if t.Fault != "" {
		want += fmt.Sprintf(", step: %s, fault: %s", t.Step, t.Fault)
	}
	if t.Then != "" {
		want += ", then: " + t.Then
	}
	w.expect = append(w.expect, want)
	if compacts(t) {
		w.snapshots(rule.Named(rule.CrashRecovery))
	}
	// Reads that bypass the log depend on the activities.
	if w.choosesReads() {
		w.options += ", reads: index"
	}
}
