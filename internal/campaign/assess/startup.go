package assess

import (
	"cmp"
	"context"
	"fmt"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/generate/testname"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// repeatStartupFailure keeps a request from passing although the start-up check has met a bug. It follows the first
// stage, whose own failures the user has asked for.
func (r *Runner) repeatStartupFailure(ctx context.Context) {
	caps := r.subject().Capabilities()
	if !r.WithStartup || caps.StartupCase == "" || r.stage != nil || r.AnyFailed() || !r.proceeds(ctx) {
		return
	}
	file := r.load(testname.Name{Source: caps.StartupCase}) // with other faults, the seed gives another run
	if r.err != nil {
		return
	}
	row := r.index[file.Path]
	if row == nil {
		row = r.addRow(Test{File: file, Seeds: RunID{Seed: caps.StartupSeed}.Job(file).Seeds}, file.Scenario.Name)
	}
	known := r.Verdicts[KnownFailure]
	r.sweep(ctx, row.with(file, caps.StartupSeed))
	if !r.AnyFailed() && r.Verdicts[KnownFailure] == known && !r.interrupted {
		r.err, r.stopped = notRepeated(file, caps.StartupSeed), true
	}
}

// StartupFailure repeats the failure of a subject's start-up check. It returns nil if there was none, or if it is
// known. Otherwise no command or test may pass, whatever its own runs show.
func StartupFailure(ctx context.Context, under *subject.Subject, known *triage.Known) (*scenarios.Result, error) {
	caps := under.Capabilities()
	if caps.StartupCase == "" {
		return nil, nil
	}
	file, err := scenarios.LoadFor(under, caps.StartupCase)
	if err != nil {
		return nil, err
	}
	run := file.Run(caps.StartupSeed, scenarios.Options{Subject: under, Continue: known.Continue(), Canceled: ctx.Err})
	if run.Verdict != scenarios.Violation {
		return nil, cmp.Or(ctx.Err(), notRepeated(file, caps.StartupSeed))
	}
	if failed, accepted := known.Decisive(&run); !accepted {
		return &failed, nil
	}
	return nil, nil
}

func notRepeated(file scenarios.File, seed uint64) error {
	return fmt.Errorf("the start-up check has failed, but %s with seed %d no longer repeats the failure; "+
		"set RAFTSIM_CACHE=off to check again", file.Path, seed)
}
