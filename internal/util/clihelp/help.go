// Package clihelp has the parts that the commands raftsim and raftd share: help, usage errors, version and output.
package clihelp

import (
	"cmp"
	"strings"
	"sync"

	"github.com/spf13/cobra"
)

// helpTemplate puts the summary and the examples first.
const helpTemplate = `{{beginning .}}
{{- if .HasExample}}

{{.Example}}
{{- end}}
{{- with remainder .}}

{{.}}
{{- end}}

{{.UsageString}}`

const usageTemplate = `Usage:
  {{.UseLine}}
{{- range commandSections .}}

{{.Title}}:
{{- range .Commands}}
  {{rpad .Name .NamePadding}} {{.Short}}
{{- end}}
{{- end}}
{{- range flagSections .}}

{{.Title}}:
{{.Flags.FlagUsages | trimTrailingWhitespaces}}
{{- end}}
{{- if .HasAvailableSubCommands}}

Use {{.CommandPath}} COMMAND --help for details on a command.
{{- end}}
`

// beginning returns the first paragraph of a command's description.
func beginning(cmd *cobra.Command) string {
	first, _, _ := strings.Cut(cmp.Or(cmd.Long, cmd.Short+"."), "\n\n")
	return first
}

func remainder(cmd *cobra.Command) string {
	_, rest, _ := strings.Cut(cmd.Long, "\n\n")
	return rest
}

// addTemplateFuncs runs once, because cobra keeps the functions in a global map without a lock.
var addTemplateFuncs = sync.OnceFunc(func() {
	cobra.AddTemplateFunc("beginning", beginning)
	cobra.AddTemplateFunc("remainder", remainder)
	cobra.AddTemplateFunc("commandSections", commandSections)
	cobra.AddTemplateFunc("flagSections", flagSections)
})

// Install sets up help, completion and usage errors for root. Call it after adding the subcommands and setting the
// output streams. A command with subcommands but no action of its own prints its help to stderr and returns
// missingCommand.
func Install(root *cobra.Command, missingCommand error) {
	addTemplateFuncs()
	root.SetHelpTemplate(helpTemplate)
	root.SetUsageTemplate(usageTemplate)
	root.SetFlagErrorFunc(flagError)
	root.SetHelpCommand(helpCommand())
	root.InitDefaultCompletionCmd()
	for _, cmd := range append([]*cobra.Command{root}, root.Commands()...) {
		if cmd.Name() == "completion" {
			cmd.Use = "completion SHELL"
			cmd.Short = "Print a shell completion script"
			cmd.Long = `Print a completion script for a shell. Each subcommand's help explains how to install its script.
To enable completion in the current bash session:

  source <(` + root.CommandPath() + ` completion bash)`
		}
		if cmd.HasSubCommands() && !cmd.Runnable() {
			requireSubcommand(cmd, missingCommand)
		}
	}
	root.InitDefaultHelpFlag()
	root.InitDefaultVersionFlag()
	root.Flags().Lookup("help").Usage = "show this help"
	root.Flags().Lookup("version").Usage = "print the version"
}

func requireSubcommand(cmd *cobra.Command, missingCommand error) {
	cmd.DisableFlagsInUseLine = true
	cmd.SuggestionsMinimumDistance = 2
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		if len(args) > 0 {
			return noCommand(cmd, args[0])
		}
		return nil
	}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		cmd.SetOut(cmd.ErrOrStderr())
		return cmp.Or(cmd.Help(), missingCommand)
	}
}

func noCommand(parent *cobra.Command, name string) error {
	hint := "see " + parent.CommandPath() + " --help"
	if near := parent.SuggestionsFor(name); len(near) > 0 {
		hint = "did you mean " + parent.CommandPath() + " " + near[0] + "?"
	}
	return Usagef("unknown command %q; %s", parent.CommandPath()+" "+name, hint)
}

func helpCommand() *cobra.Command {
	return &cobra.Command{
		Use:                   "help [COMMAND]",
		Short:                 "Show help for a command",
		DisableFlagsInUseLine: true,
		ValidArgsFunction: func(cmd *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
			var names []string
			if at, rest, err := cmd.Root().Find(args); err == nil && len(rest) == 0 {
				for _, sub := range at.Commands() {
					if sub.IsAvailableCommand() {
						names = append(names, cobra.CompletionWithDesc(sub.Name(), sub.Short))
					}
				}
			}
			return names, cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			at, rest, err := cmd.Root().Find(args)
			if err != nil {
				at, rest = cmd.Root(), args
			}
			if len(rest) > 0 {
				return noCommand(at, rest[0])
			}
			at.InitDefaultHelpFlag()
			return at.Help()
		},
	}
}
