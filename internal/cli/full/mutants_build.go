package full

import (
	"context"
	"slices"

	"github.com/spf13/cobra"

	"raftsim/internal/campaign/mutation"
	"raftsim/internal/cli/commands"
	"raftsim/internal/cli/console"
)

// buildMutant builds raftsim with a mutant applied and returns the executable's path.
func buildMutant(ctx context.Context, s console.Streams, mutant string) (string, error) {
	c, err := mutation.Open(".")
	if err != nil {
		return "", err
	}
	m, err := c.Find(mutant)
	if err != nil {
		return "", err
	}
	done := s.Busy("building raftsim with mutant " + m.Name + ", which may take a minute")
	path, err := c.Build(ctx, m)
	done()
	if ctx.Err() != nil {
		s.Sayf("interrupted before mutant %s was built\n", m.Name)
		return "", console.Exit(console.ExitNothingRan)
	}
	return path, err
}

// completeMutants completes the names of the built-in mutants if the source is available.
func completeMutants(_ *cobra.Command, args []string, word string) ([]string, cobra.ShellCompDirective) {
	c, err := mutation.Open(".")
	if err != nil {
		return nil, cobra.ShellCompDirectiveDefault
	}
	all, err := c.Shipped()
	if err != nil {
		return nil, cobra.ShellCompDirectiveDefault
	}
	var names []string
	for _, m := range all {
		if !slices.Contains(args, m.Name) {
			names = append(names, m.Name)
		}
	}
	return commands.HintWhereNothingFits(names, "mutant", word), cobra.ShellCompDirectiveDefault
}
