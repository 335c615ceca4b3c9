package commands

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/scenarios"
)

// basicScenarios are listed first, in this order.
var basicScenarios = []string{"basic-election", "leader-failure", "rapid-timeouts", "late-joiner", "log-inconsistency"}

// listedScenario is a line of `raftsim list`.
type listedScenario struct {
	Name  string `json:"name"`
	About string `json:"about"`
	File  string `json:"file"`
}

func listCommand(s console.Streams) *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "list [TEXT]",
		Short: "List the built-in scenarios",
		Long: `List the built-in scenarios, one per line, starting with the five basic ones. With TEXT, list only
those whose name or description contains it. Commands accept these names in place of a file.`,
		Example: `  raftsim list
  raftsim list snapshot`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(_ *cobra.Command, args []string) error {
			if len(args) > 1 {
				return errors.New("list takes one text to search for; put a phrase in quotes")
			}
			listed, err := listScenarios(strings.Join(args, ""))
			if err != nil {
				return err
			}
			return printScenarios(s, listed, asJSON)
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print one JSON object per scenario")
	return cmd
}

func listScenarios(text string) ([]listedScenario, error) {
	files, err := scenarios.Shipped()
	if err != nil {
		return nil, err
	}
	rank := func(f scenarios.File) int {
		if i := slices.Index(basicScenarios, f.Short()); i >= 0 {
			return i
		}
		return len(basicScenarios)
	}
	slices.SortStableFunc(files, func(a, b scenarios.File) int { return rank(a) - rank(b) })
	var listed []listedScenario
	for _, f := range files {
		l := listedScenario{f.Short(), strings.Join(strings.Fields(f.Scenario.About), " "), f.Path}
		if strings.Contains(strings.ToLower(l.Name+" "+l.About), strings.ToLower(text)) {
			listed = append(listed, l)
		}
	}
	if len(listed) == 0 {
		return nil, fmt.Errorf("no built-in scenario mentions %q; raftsim list shows all of them", text)
	}
	return listed, nil
}

func printScenarios(s console.Streams, listed []listedScenario, asJSON bool) error {
	// Each directory is aligned separately, because their names differ widely in length.
	widths := map[string]int{}
	for _, l := range listed {
		widths[path.Dir(l.Name)] = max(widths[path.Dir(l.Name)], len(l.Name))
	}
	for _, l := range listed {
		if !asJSON {
			s.Printf("%-*s  %s\n", widths[path.Dir(l.Name)], l.Name, l.About)
		} else if err := s.PrintJSON(l); err != nil {
			return err
		}
	}
	return nil
}
