package render

import (
	"context"
	"fmt"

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
			all.notes[g] = []string{"found on " + f.Arch + "; on this machine the seed gives a different run", searchHint(s, f)}
		case f.Path == "" || f.Source == console.Source() || g.Known != 0 || f.Property == verdict.Determinism:
		case otherSubject != nil || script.MutantName(f.Mutant) != mutant.Built || ctx.Err() != nil:
			all.notes[g] = []string{"found by another build, " + f.Source + "; the run may differ now", searchHint(s, f)}
		default:
			done := s.Busy("repeating a run that another build saved")
			change, finished := abandon.Call(ctx, func() string { return fuzz.Repeat(f, o) })
			if !finished {
				change = "the run may differ now"
			}
			if change != "" {
				all.notes[g] = []string{"found by another build, " + f.Source + "; " + change, searchHint(s, f)}
			}
			done()
		}
	}
	if otherSubject == nil {
		all.findReplaced(ctx, s, o, nil)
	}
}

// searchHint returns the command that looks for a saved failure with other seeds.
func searchHint(s console.Streams, f *fuzz.Failure) string {
	c := s.Stored(fuzz.ReplayOf(f))
	c.Verb, c.Seeds, c.Failure = "run", cmdline.FirstSeeds(2000), ""
	return "search other seeds: " + c.String()
}
