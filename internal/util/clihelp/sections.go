package clihelp

import (
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// sectionKey is the annotation that holds the title under which help lists a flag.
const sectionKey = "help-section"

// SetSection makes help list a flag under a title of its own, after the other flags.
func SetSection(flag *pflag.Flag, title string) {
	if flag.Annotations == nil {
		flag.Annotations = map[string][]string{}
	}
	flag.Annotations[sectionKey] = []string{title}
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

// flagSections lists the visible flags by section.
func flagSections(cmd *cobra.Command) []section {
	sections := []section{{Title: "Flags", Flags: new(pflag.FlagSet)}}
	sections[0].Flags.SortFlags = cmd.Flags().SortFlags
	cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
		i := 0
		if title := flag.Annotations[sectionKey]; title != nil {
			i = slices.IndexFunc(sections, func(s section) bool { return s.Title == title[0] })
			if i < 0 {
				i = len(sections)
				sections = append(sections, section{Title: title[0], Flags: new(pflag.FlagSet)})
			}
		}
		sections[i].Flags.AddFlag(flag)
	})
	return slices.DeleteFunc(sections, func(s section) bool { return !s.Flags.HasAvailableFlags() })
}
