package render

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/linux/abi"
	"raftsim/internal/model/script"
	"raftsim/internal/util/abandon"
	"raftsim/internal/util/cmdline"
	"raftsim/scenarios"
)

// useSaved points a failure's commands at its saved scenario, unless they would load that same scenario anyway.
func useSaved(f *fuzz.Failure) {
	if f.Path == "" {
		return
	}
	if f.Scenario == "" {
		fuzz.UpdateSeedOnly(f)
		return
	}
	if name := fuzz.ReplayOf(f).Scenario; f.Source == console.Source() && !userfile.IsYAML(name) {
		return // this build generates it from the seed
	}
	fuzz.SetScenario(f, fmt.Sprintf("%s:%d", f.Path, f.Place))
}

func (all *Failures) replayOf(f *fuzz.Failure) cmdline.Command {
	return all.lasting(fuzz.ReplayOf(f), f)
}

func (all *Failures) shrinkOf(f *fuzz.Failure) cmdline.Command {
	return all.lasting(fuzz.ShrinkOf(f), f)
}

// lasting makes a violation's command name its record, which outlasts a change of the generator. The code stays,
// because another campaign may replace the file. Stored commands name no results file, since that can move.
func (all *Failures) lasting(c cmdline.Command, f *fuzz.Failure) cmdline.Command {
	name := verdict.FailureFlag(f.Property, f.Code)
	if f.Verdict != string(scenarios.Violation) || name == "" || c.Scenario == "" {
		return c
	}
	c.Failure = cmp.Or(c.Failure, name) // an earlier release stored none
	path := f.Path
	if path == "" && f.Place < all.Next { // a run behind an abandoned one is not saved
		path = all.ResultsFile
	}
	// A name such as /dev/stdout means another file in the next command.
	if f.Scenario != "" && userfile.IsRegular(path) && !strings.HasPrefix(path, "/dev/") {
		c.Scenario = fmt.Sprintf("%s:%d", path, f.Place)
	}
	return c
}

// Revisit prepares failures that were read from results files for printing. It repeats each example that another build
// found, and notes if the run now differs.
func (all *Failures) Revisit(ctx context.Context, s console.Streams, o scenarios.Options) {
	_, otherSubject := s.Subject.Plays(all.Subject)
	for i := range all.Groups {
		g := &all.Groups[i]
		for k := range g.Failures {
			useSaved(&g.Failures[k])
		}
		switch f := &g.Failures[0]; {
		case f.Arch != "" && f.Arch != abi.Native().Name && g.Known == 0:
			all.notes[g] = []string{"found on " + f.Arch + "; on this machine the seed gives a different run"}
		case f.Path == "" || f.Source == console.Source() || g.Known != 0 || f.Property == verdict.Determinism:
		case otherSubject != nil || script.MutantName(f.Mutant) != mutant.Built || ctx.Err() != nil:
			all.notes[g] = []string{"found by another build, " + f.Source + "; the run may differ now"}
		default:
			done := s.Busy("repeating a run that another build saved")
			change, finished := abandon.Call(ctx, func() string { return fuzz.Repeat(f, o) })
			if !finished {
				change = "the run may differ now"
			}
			if change != "" {
				all.notes[g] = []string{"found by another build, " + f.Source + "; " + change}
			}
			done()
		}
	}
	if otherSubject == nil {
		all.findReplaced(ctx, s, o, nil)
	}
}
