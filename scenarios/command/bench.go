package command

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"raftsim/scenarios/bench"
	"raftsim/scenarios/internal/commandline/commands"
)

func benchCommand(s commands.Streams) *cobra.Command {
	var asJSON bool
	names := make([]string, 0, 8)
	about := &strings.Builder{}
	for _, w := range bench.Workloads() {
		names = append(names, w.Name)
		fmt.Fprintf(about, "  %-20s %s\n", w.Name, w.About)
	}
	cmd := &cobra.Command{
		Use:   "bench [WORKLOAD…]",
		Short: "Benchmark the simulator",
		Long: `Run benchmark workloads in turn, each on one CPU, and report rates per CPU second. The
simulated workloads include the durable log, all invariant checks and the fingerprint.
Run it on an idle machine.

` + strings.TrimRight(about.String(), "\n"),
		Example: `  raftsim bench
  raftsim bench idle-3 load-3 --json`,
		Args: func(_ *cobra.Command, args []string) error {
			for _, name := range args {
				if !slices.Contains(names, name) {
					return fmt.Errorf("unknown workload %q; choose from %s", name, strings.Join(names, ", "))
				}
			}
			return nil
		},
		ValidArgsFunction: func(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
			left := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(args, name) })
			return left, cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			return runBench(cmd.Context(), s, args, asJSON)
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print one JSON object per workload instead of a table")
	return cmd
}

func runBench(ctx context.Context, s commands.Streams, names []string, asJSON bool) error {
	var loads []bench.Workload
	for _, load := range bench.Workloads() {
		if len(names) == 0 || slices.Contains(names, load.Name) {
			loads = append(loads, load)
		}
	}
	var measured []bench.Figures
	var failed error
	for _, load := range loads {
		if ctx.Err() != nil {
			break
		}
		done := s.Busy(load.Name)
		f, err := load.Run()
		done()
		if err != nil {
			failed = err
			break
		}
		measured = append(measured, f)
		if asJSON && s.PrintJSON(f) != nil {
			break
		}
	}
	if !asJSON {
		printFigures(s, measured)
	}
	switch {
	case failed != nil:
		return failed
	case len(measured) < len(loads):
		s.Sayf("interrupted after %d of %d workloads\n", len(measured), len(loads))
		if len(measured) > 0 {
			return commands.Exit(commands.ExitInconclusive)
		}
		return commands.Exit(commands.ExitNothingRan)
	}
	return nil
}

func printFigures(s commands.Streams, all []bench.Figures) {
	names := []string{"workload"}
	for _, f := range all {
		names = append(names, f.Workload)
	}
	left := commands.ToTheLeft(names)
	w := tabwriter.NewWriter(s.Out, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprint(w, left("workload"), "\tns/event\tvirtual s/CPU s\tcommits/s\tallocs/event\tallocs/commit\t")
	fmt.Fprintln(w, "seeds/CPU s\tMB/seed\tevents/run\t")
	for _, f := range all {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%.2f\t%.2f\t%s\t%s\t%s\t\n", left(f.Workload), number(f.NsPerEvent),
			number(f.VirtualSPerCPUS), number(f.CommitsPerS), f.AllocsPerEvent, f.AllocsPerCommit,
			number(f.SeedsPerCPUS), megabytes(f.MBPerSeed), number(f.EventsPerRun))
	}
	w.Flush()
}

// number leaves blank what a workload has no figure for.
func number(x float64) string {
	if x == 0 {
		return "-"
	}
	return fmt.Sprintf("%.0f", x)
}

func megabytes(x float64) string {
	if x == 0 {
		return "-"
	}
	return fmt.Sprintf("%.1f", x)
}
