package clihelp

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// sectionsKey is the annotation of a command that holds a line for each section of flags: its title and their names,
// separated by tabs.
const sectionsKey = "help-sections"

// AddSection makes help list some flags under a title, in the given order. It ignores those that the command lacks.
func AddSection(cmd *cobra.Command, title string, names ...string) {
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[sectionsKey] += title + "\t" + strings.Join(names, "\t") + "\n"
}

// section is a titled list of commands or flags.
type section struct {
	Title    string
	Commands []*cobra.Command
	Flags    *pflag.FlagSet
}

// commandSections lists the subcommands by group, followed by those without a group. It omits empty groups.
func commandSections(cmd *cobra.Command) (sections []section) {
	if !cmd.HasAvailableSubCommands() {
		return nil
	}
	rest := &cobra.Group{Title: "Commands"}
	if len(cmd.Groups()) > 0 {
		rest.Title = "Other commands"
	}
	for _, group := range append(slices.Clip(cmd.Groups()), rest) {
		s := section{Title: group.Title}
		for _, sub := range cmd.Commands() {
			if sub.GroupID == group.ID && (sub.IsAvailableCommand() || sub.Name() == "help") {
				s.Commands = append(s.Commands, sub)
			}
		}
		if s.Commands != nil {
			sections = append(sections, s)
		}
	}
	return sections
}

// flagSections lists the visible flags by section, followed by those without one.
func flagSections(cmd *cobra.Command) (sections []section) {
	rest, listed := section{Title: "Flags", Flags: new(pflag.FlagSet)}, map[string]bool{}
	for line := range strings.Lines(cmd.Annotations[sectionsKey]) {
		title, names, _ := strings.Cut(line, "\t")
		s := section{Title: title, Flags: new(pflag.FlagSet)}
		for _, name := range strings.Fields(names) {
			if flag := cmd.LocalFlags().Lookup(name); flag != nil {
				s.Flags.AddFlag(forHelp(flag))
				listed[name] = true
			}
		}
		sections, rest.Title = append(sections, s), "Other flags"
	}
	rest.Flags.SortFlags = cmd.Flags().SortFlags
	cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
		if !listed[flag.Name] {
			rest.Flags.AddFlag(forHelp(flag))
		}
	})
	sections = append(sections, rest)
	return slices.DeleteFunc(sections, func(s section) bool { return !s.Flags.HasAvailableFlags() })
}

// forHelp hides the method IsBoolFlag of a switch. pflag would add [=true|false] to its name, and widen every line.
func forHelp(flag *pflag.Flag) *pflag.Flag {
	shown := *flag
	if flag.Value.Type() == "bool" {
		shown.Value = struct{ pflag.Value }{flag.Value}
	}
	return &shown
}
