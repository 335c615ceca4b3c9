package assess

import (
	"context"
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// repeatWithoutSnapshots gives one more run to each rule whose test a bug in snapshots may have cut short. A harness
// compacts the log during every test, so such a bug recurs however long the first run continues.
func (r *Runner) repeatWithoutSnapshots(ctx context.Context, rows []*Row) {
	if !r.subject().Capabilities().Has(capability.Harnessed) || !r.subject().Survives(subject.FaultSnapshot) {
		return
	}
	var more []work
	for _, row := range rows {
		if !row.IsRule() || row.Named || row.Case.Rule.Needs&rule.Compaction != 0 || row.Example == nil ||
			slices.Contains(row.name.Faults.Skip, subject.FaultSnapshot) {
			continue
		}
		if row.Line().Incomplete() && slices.ContainsFunc(row.Example.Split(), mayNeedSnapshots) && r.proceeds(ctx) {
			more = append(more, row.with(r.load(row.name.Skipping(subject.FaultSnapshot)), row.Example.Seed))
		}
	}
	r.sweep(ctx, more...)
}

// mayNeedSnapshots reports whether a run has sent a snapshot, or has failed in a way that a local one can cause.
func mayNeedSnapshots(run scenarios.Result) bool {
	local := run.Property == script.NoPanic || run.Property == failure.CommandsDiffer.Check
	return run.Verdict == scenarios.Violation && (local || run.SnapshotsSent > 0)
}
