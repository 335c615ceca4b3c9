package commands

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/load"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/script"
	"raftsim/internal/util/cmdline"
	"raftsim/scenarios"
)

// takeScenario handles the argument of `raftsim fuzz SCENARIO`.
func (f *fuzzFlags) takeScenario(ctx context.Context, s console.Streams, args []string, strategyGiven bool) error {
	switch {
	case len(args) == 0 && f.deadlines:
		return errors.New("--deadlines checks the expectations of a scenario; name one, as in raftsim fuzz my.yaml")
	case len(args) == 0:
		return nil
	case len(args) > 1:
		return errors.New("fuzz takes at most one scenario")
	case strategyGiven:
		return errors.New("--strategy generates its own scenarios; give either a scenario or --strategy")
	case f.nodes.Given:
		return fmt.Errorf("the scenario sets the cluster size; to change it, fuzz %s",
			cmdline.Quote(fmt.Sprintf("%s@cluster.nodes=%d", args[0], f.nodes.Value)))
	}
	file, err := load.One(s, args[0])
	if err != nil {
		return err
	}
	if c := cases.At(file.Path); c != nil && !c.Basic() {
		return fmt.Errorf("cannot fuzz %s, because variations would leave out its test; run it with more --seeds instead",
			file.Path)
	}
	if reason := skipReason(file, s.Subject, f.faults.selection()); reason != "" {
		return fmt.Errorf("cannot fuzz %s: %s", file.Path, reason)
	}
	f.strategy, f.scenario = fuzz.Around, &file
	if f.deadlines {
		f.strategy = fuzz.Deadlines
	}
	if _, err := scenarios.LoadFor(s.Subject, fuzz.VariationPrefix(f.strategy)+file.Path); err != nil {
		return err
	}
	f.options.Mutant = mutant.Built
	return f.mutant.AsFilesSay(ctx, s, []scenarios.File{file})
}

// scenarioID identifies the fuzzed scenario in a results file, so that an edited scenario is a different campaign.
// Comments and the file's location do not matter.
func (f *fuzzFlags) scenarioID() string {
	if f.scenario == nil {
		return ""
	}
	return fmt.Sprintf("%s %.6x", f.scenario.Scenario.Name, sha256.Sum256(script.Format(f.scenario.Scenario)))
}

// printVariation prints the variation of the scenario that --seed selects.
func (f *fuzzFlags) printVariation(s console.Streams) error {
	name := fuzz.VariationPrefix(f.strategy) + f.scenario.Path + f.faults.selection().Suffix()
	file, err := scenarios.LoadFor(s.Subject, name)
	if err != nil {
		return err
	}
	s.Printf("%s", script.Format(file.For(s.Subject, f.from.Value)))
	return nil
}
