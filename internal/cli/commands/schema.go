package commands

import (
	"github.com/spf13/cobra"

	"raftsim/internal/model/script"
)

func schemaCommand(s Streams) *cobra.Command {
	return &cobra.Command{
		Use:   "schema",
		Short: "Print the JSON Schema of scenario files, for editors",
		Long: `Print the JSON Schema of scenario files. Editors use it to complete keys and flag errors.

Save it beside your scenario, and begin the scenario with this line:

  # yaml-language-server: $schema=./schema.json`,
		Example:               `  raftsim schema > schema.json`,
		Args:                  wantNone,
		ValidArgsFunction:     cobra.NoFileCompletions,
		DisableFlagsInUseLine: true,
		RunE: func(*cobra.Command, []string) error {
			_, err := s.Out.Write(script.Schema())
			return err
		},
	}
}
