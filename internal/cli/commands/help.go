package commands

import (
	"github.com/spf13/cobra"

	"raftsim/internal/util/clihelp"
)

// wantNone rejects all arguments.
var wantNone = clihelp.ExactArgs()

// describeCommands installs the help and usage errors of all commands.
func describeCommands(root *cobra.Command, s Streams) {
	if s.typed != "" {
		root.Annotations = map[string]string{cobra.CommandDisplayNameAnnotation: s.typed}
	}
	nameProgram(root, s.program)
	clihelp.Install(root, Exit(ExitUsage))
}

// nameProgram rewrites the help of a command and its subcommands to name the program as the user types it.
func nameProgram(cmd *cobra.Command, p program) {
	cmd.Long, cmd.Example = p.again(cmd.Long), p.again(cmd.Example)
	for _, sub := range cmd.Commands() {
		nameProgram(sub, p)
	}
}
