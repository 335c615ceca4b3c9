package triage

import (
	"cmp"
	"slices"

	"raftsim/internal/engine/verdict"
)

// Finding sums up the failures with one cause. It alone decides which failures belong together, which comes first, and
// through [Bugs] which findings are one bug. An assessment and a fuzz report add their example runs to it.
type Finding struct {
	Cause Cause
	// Entry is the [Known.Number] of the entry that accepts the failures, or 0.
	Entry int
	// Runs counts the failures, and Events the events of the shortest run.
	Runs, Events uint64
	// EffectOf is the [failure.Fields].EffectOf of one of the failures, if any has it.
	EffectOf string

	losses lossEvidence
}

// lossEvidence holds the outcomes of repeating failures without lost writes.
type lossEvidence struct {
	files []string
	// needed is set if a failure vanished, and refuted if one occurred again.
	needed, refuted bool
}

// NewFinding returns the finding of a single failure. losses and lostFiles are those of its [scenarios.Result].
func NewFinding(cause Cause, entry int, events uint64, losses verdict.LossTest, lostFiles []string) Finding {
	f := Finding{Cause: cause, Entry: entry, Runs: 1, Events: events}
	f.losses.needed, f.losses.refuted = losses == verdict.LossesNeeded, losses == verdict.LossesIrrelevant
	if f.losses.needed {
		f.losses.files = union(lostFiles, nil)
	}
	return f
}

// Same reports whether the failures of two findings belong together.
func (f *Finding) Same(other *Finding) bool { return f.Cause == other.Cause && f.Entry == other.Entry }

// Absorb adds the failures of another finding.
func (f *Finding) Absorb(other *Finding) {
	f.Runs, f.Events = f.Runs+other.Runs, min(f.Events, other.Events)
	f.EffectOf = max(f.EffectOf, other.EffectOf) // independent of the order of the runs
	own, more := f.losses, other.losses
	f.losses = lossEvidence{union(own.files, more.files), own.needed || more.needed, own.refuted || more.refuted}
}

// NeedsLoss reports whether a failure has vanished in a run that lost no unsynced changes.
func (f *Finding) NeedsLoss() bool { return f.losses.needed }

// Compare orders findings for a report: new before known, then by [CompareCauses], and then the rarest first.
func (f *Finding) Compare(other *Finding) int {
	a, b := &f.Cause, &other.Cause
	return cmp.Or(cmp.Compare(f.Entry, other.Entry), cmp.Compare(a.Library, b.Library), CompareCauses(a, b),
		cmp.Compare(f.Runs, other.Runs), cmp.Compare(f.Events, other.Events),
		cmp.Compare(a.Check, b.Check), cmp.Compare(a.Code, b.Code), cmp.Compare(a.Site, b.Site),
		cmp.Compare(a.Scenario, b.Scenario), cmp.Compare(a.Reason, b.Reason), cmp.Compare(a.Outside, b.Outside),
		cmp.Compare(a.Message, b.Message), cmp.Compare(a.Storage, b.Storage), cmp.Compare(a.Handler, b.Handler))
}

func union(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}
