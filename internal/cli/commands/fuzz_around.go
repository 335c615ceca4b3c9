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
	case strategyGiven || fuzz.StrategyOf(args[0]) != "":
		return f.takeCluster(ctx, s, args[0], strategyGiven)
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
	return f.checkGenerator(ctx, s)
}

// takeCluster handles a scenario on whose cluster a strategy is to run, or the strategy's generator with settings.
func (f *fuzzFlags) takeCluster(ctx context.Context, s console.Streams, name string, strategyGiven bool) error {
	named := fuzz.StrategyOf(name)
	if !strategyGiven {
		f.strategy = named
	}
	switch err := fuzz.Check(f.strategy); {
	case err != nil:
		return err
	case named != "" && named != f.strategy:
		return fmt.Errorf("%s belongs to the strategy %s; remove --strategy", name, named)
	case !fuzz.TakesCluster(f.strategy):
		return fmt.Errorf("--strategy %s generates its own clusters; only timeouts and walks take that of a scenario",
			f.strategy)
	case f.deadlines:
		return fmt.Errorf("--deadlines needs the scenario's timeline, which the strategy %s replaces", f.strategy)
	}
	file, err := load.One(s, name)
	if err != nil {
		return err
	}
	f.scenario = &file
	return f.checkGenerator(ctx, s)
}

// checkGenerator verifies that scenarios can be derived from the argument, and switches to the mutant that it names.
func (f *fuzzFlags) checkGenerator(ctx context.Context, s console.Streams) error {
	name := fuzz.GeneratorName(&fuzz.Options{Strategy: f.strategy, Scenario: f.scenario.Path, Nodes: f.nodes.Value})
	if _, err := scenarios.LoadFor(s.Subject, name); err != nil {
		return err
	}
	f.options.Mutant = mutant.Built
	return f.mutant.AsFilesSay(ctx, s, []scenarios.File{*f.scenario})
}

// scenarioID identifies the fuzzed scenario in a results file, so that an edited scenario is a different campaign.
// Comments and the file's location do not matter.
func (f *fuzzFlags) scenarioID() string {
	if f.scenario == nil {
		return ""
	}
	if fuzz.StrategyOf(f.scenario.Path) != "" { // any generated scenario has all that it takes from a file
		return fmt.Sprintf("%s %.6x", f.scenario.Path, sha256.Sum256(script.Format(f.scenario.For(nil, 1))))
	}
	return fmt.Sprintf("%s %.6x", f.scenario.Scenario.Name, sha256.Sum256(script.Format(f.scenario.Scenario)))
}

// printGenerated prints the scenario of the first seed, for a campaign that has a [fuzz.GeneratorName].
func printGenerated(s console.Streams, o *fuzz.Options) error {
	file, err := scenarios.LoadFor(s.Subject, fuzz.GeneratorName(o))
	if err != nil {
		return err
	}
	s.Printf("%s", script.Format(file.For(s.Subject, o.From)))
	return nil
}
