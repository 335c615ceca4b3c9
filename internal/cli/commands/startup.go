package commands

import (
	"github.com/spf13/cobra"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/option"
	"raftsim/internal/cli/render"
)

// guardStartup keeps the commands that judge a subject from passing after its start-up check has failed.
func guardStartup(s console.Streams, root *cobra.Command) {
	if s.Subject.Capabilities().StartupCase == "" {
		return
	}
	for _, cmd := range root.Commands() {
		own := cmd.RunE
		switch cmd.Name() {
		case "fuzz", "sweep": // they must not store results that pass
			cmd.RunE = func(cmd *cobra.Command, args []string) error {
				if err := checkStartup(s, cmd); err != nil {
					return err
				}
				return own(cmd, args)
			}
		case "run", "replay": // their verdicts allow for it, but some views, such as --step, have none
			cmd.RunE = func(cmd *cobra.Command, args []string) error {
				if err := own(cmd, args); console.CodeOf(err) != console.ExitPass {
					return err
				}
				return checkStartup(s, cmd)
			}
		}
	}
}

// checkStartup reports the failure of the start-up check, unless the command's --known accepts it.
func checkStartup(s console.Streams, cmd *cobra.Command) error {
	path := ""
	if f := cmd.Flag("known"); f != nil {
		path = f.Value.(*option.Optional[string]).Value
	}
	known, err := triage.LoadKnown(path)
	if err != nil {
		return err
	}
	return render.StartupFailure(cmd.Context(), s, known)
}
