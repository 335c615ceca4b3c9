package full

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/internal/campaign/mutation"
	"raftsim/internal/cli/console"
)

// listedMutant is a mutant as `raftsim mutants --list --json` prints it. What scores have, too, has the same name there.
type listedMutant struct {
	Mutant   string `json:"mutant"`
	About    string `json:"about"`
	Source   string `json:"source"`
	Expected string `json:"expected"`
}

// listMutants is `raftsim mutants --list`: it builds and hunts nothing.
func listMutants(cmd *cobra.Command, s console.Streams, names []string, f mutantsFlags) error {
	var idle error
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		if idle == nil && !slices.Contains([]string{"list", "json", "dir"}, flag.Name) {
			idle = fmt.Errorf("--%s cannot be combined with --list", flag.Name)
		}
	})
	if idle != nil {
		return idle
	}
	c, err := mutation.Open(".")
	if err != nil {
		return err
	}
	if err := f.saySkipped(s); err != nil {
		return err
	}
	all, err := findMutants(c, names, f.dir)
	if err != nil {
		return err
	}
	for _, m := range all {
		if f.json {
			if err := s.PrintJSON(listedMutant{m.Name, m.About, m.Source, m.Property}); err != nil {
				return err
			}
			continue
		}
		fmt.Fprintf(s.Out, "%s\n  %s\n", m.Name, m.About)
	}
	return nil
}
