package assess

import (
	"context"

	"raftsim/internal/generate/testname"
)

// repeatStartupFailure keeps a request from passing although the start-up check has met a bug. It follows the first
// stage, whose own failures the user has asked for.
func (r *Runner) repeatStartupFailure(ctx context.Context) {
	caps := r.subject().Capabilities()
	if !r.WithStartup || caps.StartupCase == "" || r.stage != nil || r.AnyFailed() || !r.proceeds(ctx) {
		return
	}
	file := r.load(testname.Name{Source: caps.StartupCase, Faults: r.Faults})
	if r.err != nil {
		return
	}
	row := r.index[file.Path]
	if row == nil {
		row = r.addRow(Test{File: file, Seeds: RunID{Seed: caps.StartupSeed}.Job(file).Seeds}, file.Scenario.Name)
	}
	r.sweep(ctx, row.with(file, caps.StartupSeed))
}
