package commands

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/model/script"
	"raftsim/internal/util/clihelp"
)

// HintWhereNothingFits adds to what completion offers that nothing begins with the word, and what may have been meant.
// A shell shows it below
// the line.
func HintWhereNothingFits(offers []string, what, word string) []string {
	var names []string
	for _, offer := range offers {
		name, _, _ := strings.Cut(offer, "\t")
		names = append(names, name)
	}
	if word == "" || slices.ContainsFunc(names, func(n string) bool { return strings.HasPrefix(n, word) }) {
		return offers
	}
	if near := script.Nearest(word, names); near != "" {
		return cobra.AppendActiveHelp(offers, fmt.Sprintf("unknown %s %s; did you mean %s?", what, word, near))
	}
	return offers
}

// completeWrongFlag answers a shell that wants to complete a command line with a flag that there is not: for the command this is an error, and
// the shell would say nothing. It returns false for any other command line.
func completeWrongFlag(root *cobra.Command, args []string, out io.Writer) bool {
	if len(args) < 2 || args[0] != cobra.ShellCompRequestCmd && args[0] != cobra.ShellCompNoDescRequestCmd {
		return false
	}
	words := args[1:]
	last := len(words) - 1
	cmd, _, err := root.Find(words[:last])
	if err != nil || cmd.DisableFlagParsing {
		return false
	}
	cmd.InitDefaultHelpFlag()
	for i, word := range words {
		name, is := strings.CutPrefix(word, "--")
		name, _, valued := strings.Cut(name, "=")
		completes := func(flag string) bool { return strings.HasPrefix(flag, name) }
		switch {
		case word == "--":
			return false
		case !is || cmd.Flags().Lookup(name) != nil:
			continue
		case i == last && !valued && slices.ContainsFunc(clihelp.FlagNames(cmd), completes):
			continue // it is being typed
		}
		for _, line := range cobra.AppendActiveHelp(nil, clihelp.UnknownFlag(cmd, "--"+name)) {
			fmt.Fprintln(out, line)
		}
		fmt.Fprintf(out, ":%d\n", cobra.ShellCompDirectiveNoFileComp)
		return true
	}
	return false
}
