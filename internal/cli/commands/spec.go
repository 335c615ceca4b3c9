package commands

import (
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"raftsim/checker/spec"
	"raftsim/internal/cli/console"
	"raftsim/internal/model/script"
)

// specFlags are those of `raftsim spec`.
type specFlags struct {
	json  bool
	large bool
}

func specCommand(s console.Streams) *cobra.Command {
	var f specFlags
	cmd := &cobra.Command{
		Use:   "spec [SEARCH…]",
		Short: "Model-check the Raft specification that nodes are compared with",
		Long: `Model-check raftsim's specification of Raft: visit every reachable state of small clusters and
check the invariants in each.

The refinement check compares nodes with this specification in every run; spec verifies the
specification itself. Without arguments, it runs all searches that finish within seconds.

The table gives each search's states, transitions (steps), maximum depth and bounds. They are the
same on every machine. If an invariant is violated, spec prints a counterexample and exits with 1.`,
		Example: `  raftsim spec
  raftsim spec joint-consensus two-reads
  raftsim spec --large          larger bounds: about 30 seconds and 1 GB`,
		ValidArgsFunction: completeSearches,
		RunE:              func(_ *cobra.Command, args []string) error { return searchSpec(s, args, f) },
	}
	cmd.Flags().BoolVar(&f.json, "json", false, "print one JSON object per search instead of the table")
	cmd.Flags().BoolVar(&f.large, "large", false, "also run the large searches")
	return cmd
}

// searched is a search as --json prints it.
type searched struct {
	Search     string   `json:"search"`
	Bounds     string   `json:"bounds"`
	States     int      `json:"states"`
	Steps      int      `json:"steps"`
	Depth      int      `json:"depth"`
	Invariants []string `json:"invariants"`
	// Violated is the invariant that does not hold, Detail what is wrong, and Trace the steps there.
	Violated string   `json:"violated"`
	Detail   string   `json:"detail"`
	Trace    []string `json:"trace,omitempty"`
}

func searchSpec(s console.Streams, names []string, f specFlags) error {
	picked, err := pickSearches(names, f.large)
	if err != nil {
		return err
	}
	console.LeaveSignals()
	var invariants []string
	for _, v := range spec.Invariants() {
		invariants = append(invariants, v.Name)
	}
	var rows []searched
	for _, one := range picked {
		done := s.Busy(one.Name)
		found, err := one.Search()
		done()
		if err != nil {
			return err
		}
		row := searched{Search: one.Name, Bounds: one.Bounds.String(), States: found.States, Steps: found.Steps, Depth: found.Depth, Invariants: invariants}
		if v := found.Violation; v != nil {
			row.Violated, row.Detail, row.Trace = v.Invariant, v.Detail, v.Trace
		}
		rows = append(rows, row)
		if f.json {
			if s.PrintJSON(row) != nil {
				break // nobody hears what more there is
			}
		}
		if row.Violated != "" {
			break // one is enough
		}
	}
	last := &rows[len(rows)-1]
	if !f.json {
		printSearches(s, rows)
	}
	if last.Violated != "" {
		return console.Exit(console.ExitViolation)
	}
	return nil
}

// pickSearches are the searches of those names, or all.
func pickSearches(names []string, large bool) ([]spec.Bounded, error) {
	all := append(spec.Searches(), spec.LargeSearches()...)
	if len(names) == 0 {
		if large {
			return all, nil
		}
		return spec.Searches(), nil
	}
	var known []string
	for _, one := range all {
		known = append(known, one.Name)
	}
	var picked []spec.Bounded
	for _, name := range names {
		n := len(picked)
		for _, one := range all {
			if one.Name == name {
				picked = append(picked, one)
			}
		}
		if len(picked) > n {
			continue
		}
		if near := script.Nearest(name, known); near != "" {
			return nil, fmt.Errorf("unknown search %q; did you mean %s?", name, near)
		}
		return nil, fmt.Errorf("unknown search %q; want one of %s", name, strings.Join(known, ", "))
	}
	return picked, nil
}

// printSearches prints the table, and what held, or what did not.
func printSearches(s console.Streams, rows []searched) {
	w := tabwriter.NewWriter(s.Out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "search\tstates\tsteps\tdepth\tbounds")
	for _, r := range rows {
		fmt.Fprintf(w, "%s\t%d\t%d\t%d\t%s\n", r.Search, r.States, r.Steps, r.Depth, r.Bounds)
	}
	_ = w.Flush()
	last := &rows[len(rows)-1]
	if last.Violated == "" {
		s.Printf("invariants that hold in every state and step: %s\n", strings.Join(last.Invariants, ", "))
		return
	}
	s.Printf("%s does not hold: %s\n", last.Violated, last.Detail)
	for _, step := range last.Trace {
		s.Printf("  %s\n", step)
	}
}

func completeSearches(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	all, _ := pickSearches(nil, true)
	var names []string
	for _, one := range all {
		names = append(names, one.Name)
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}
