package full

import (
	"context"
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"raftsim/internal/campaign/mutation"
	"raftsim/internal/campaign/rebuild"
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

// raftSource implements [console.Extension].RaftSource. Its errors are reasons for missing source lines.
func raftSource(mutant string) (dir string, edits map[string][]byte, err error) {
	c, err := mutation.Open(".")
	switch {
	case errors.Is(err, mutation.ErrNoSources):
		return "", nil, errors.New("the built-in Raft's source was not found; replay within a clone of raftsim")
	case errors.Is(err, mutation.ErrNoGo):
		return "", nil, rebuild.ErrNoGo
	case err != nil:
		return "", nil, err
	case mutant == "":
		return c.Root, nil, nil
	}
	m, err := c.Find(mutant)
	if err != nil {
		return "", nil, err
	}
	edits, err = m.Apply(c.Root)
	return c.Root, edits, err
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
