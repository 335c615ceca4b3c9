package commands

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/option"
	"raftsim/internal/model/script"
)

func schemaCommand(s console.Streams) *cobra.Command {
	return &cobra.Command{
		Use:   "schema [run | replay | retest]",
		Short: "Print the JSON Schema of scenario files, or of a command's --json",
		Long: `Print the JSON Schema of scenario files. Editors use it to complete keys and flag errors.

Save it beside your scenario, and begin the scenario with this line:

  # yaml-language-server: $schema=./schema.json

With the name of a command, print the schema of the objects that its --json prints. fuzz prints
those of run.`,
		Example: `  raftsim schema > schema.json
  raftsim schema replay > replay.schema.json`,
		Args:                  option.OneArgument(false, "schema takes at most one command"),
		ValidArgs:             []string{"run", "replay", "retest"},
		DisableFlagsInUseLine: true,
		RunE: func(_ *cobra.Command, args []string) error {
			text, err := schemaOf(args)
			if err != nil {
				return err
			}
			_, err = s.Out.Write(text)
			return err
		},
	}
}

func schemaOf(args []string) ([]byte, error) {
	if len(args) == 0 {
		return script.Schema(), nil
	}
	outputs := jsonOutputs()
	i := slices.IndexFunc(outputs, func(o jsonOutput) bool { return o.command == args[0] })
	if i < 0 {
		return nil, fmt.Errorf("there is no schema for %q; want run, replay or retest, or nothing for scenarios", args[0])
	}
	schema, err := outputs[i].schema()
	if err != nil {
		return nil, err
	}
	text, err := json.MarshalIndent(schema, "", "  ")
	return append(text, '\n'), err
}
