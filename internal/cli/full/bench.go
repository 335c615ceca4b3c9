package full

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"raftsim/internal/campaign/bench"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/render"
)

// benchmark is one row of a table of figures.
type benchmark struct {
	name, about string
	// heading holds the table's column names, and row the figures, separated by tabs.
	heading string
	run     func(context.Context) (figures any, row string, err error)
	// missing, if set, returns the reason why the benchmark cannot run here, or nil.
	missing func() error
}

func benchmarks() (all []benchmark) {
	const heading = "workload\tns/event\tvirtual s/CPU s\tcommits/s\tallocs/event\tallocs/commit\t" +
		"seeds/CPU s\tMB/seed\tevents/run"
	for _, w := range bench.Workloads() {
		all = append(all, benchmark{
			name: w.Name, about: w.About, heading: heading,
			run: func(context.Context) (any, string, error) {
				f, err := w.Run()
				return f, fmt.Sprintf("%s\t%s\t%s\t%.2f\t%.2f\t%s\t%s\t%s", number(f.NsPerEvent),
					number(f.VirtualSPerCPUS), number(f.CommitsPerS), f.AllocsPerEvent, f.AllocsPerCommit,
					number(f.SeedsPerCPUS), megabytes(f.MBPerSeed), number(f.EventsPerRun)), err
			},
		})
	}
	return append(all, serverBenchmarks()...)
}

// selectBenchmarks returns the named benchmarks or, without names, all that can run here.
func selectBenchmarks(s console.Streams, names []string) []benchmark {
	return slices.DeleteFunc(benchmarks(), func(b benchmark) bool {
		if len(names) > 0 || b.missing == nil {
			return len(names) > 0 && !slices.Contains(names, b.name)
		}
		err := b.missing()
		if err != nil {
			s.Sayf("skipping %s: %v\n", b.name, err)
		}
		return err != nil
	})
}

func benchCommand(s console.Streams) *cobra.Command {
	var asJSON bool
	names := make([]string, 0, 8)
	about := &strings.Builder{}
	for _, w := range benchmarks() {
		names = append(names, w.name)
		fmt.Fprintf(about, "  %-20s %s\n", w.name, w.about)
	}
	cmd := &cobra.Command{
		Use:   "bench [WORKLOAD…]",
		Short: "Benchmark the simulator",
		Long: `Run benchmark workloads in turn, each on one CPU, and report rates per CPU second. The
simulated workloads include the durable log, all invariant checks and the fingerprint.
The real servers run 30 virtual seconds with a partition, a crash and a pause, and their CPU time
counts too. Unless you name a server, it is skipped if it is not installed. Use an idle machine.

` + strings.TrimRight(about.String(), "\n"),
		Example: `  raftsim bench
  raftsim bench idle-3 load-3 --json
  raftsim bench etcd`,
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

func runBench(ctx context.Context, s console.Streams, names []string, asJSON bool) error {
	loads := selectBenchmarks(s, names)
	var measured []string
	var failed error
	for _, load := range loads {
		if ctx.Err() != nil {
			break
		}
		done := s.Busy(load.name)
		f, row, err := load.run(ctx)
		done()
		if err != nil {
			if ctx.Err() == nil {
				failed = err
			}
			break
		}
		measured = append(measured, row)
		if asJSON && s.PrintJSON(f) != nil {
			break
		}
	}
	if !asJSON {
		failed = errors.Join(failed, printFigures(s, loads[:len(measured)], measured))
	}
	switch {
	case failed != nil:
		return failed
	case len(measured) < len(loads):
		s.Sayf("interrupted after %d of %d workloads\n", len(measured), len(loads))
		if len(measured) > 0 {
			return console.Exit(console.ExitInconclusive)
		}
		return console.Exit(console.ExitNothingRan)
	}
	return nil
}

// printFigures prints a table for each run of benchmarks with the same heading.
func printFigures(s console.Streams, loads []benchmark, rows []string) error {
	names := []string{"workload"}
	for _, load := range loads {
		names = append(names, load.name)
	}
	left := render.ToTheLeft(names)
	var text strings.Builder
	for i, load := range loads {
		if i == 0 || load.heading != loads[i-1].heading {
			first, rest, _ := strings.Cut(load.heading, "\t")
			text.WriteString("\n" + left(first) + "\t" + rest + "\t\n")
		}
		text.WriteString(left(load.name) + "\t" + rows[i] + "\t\n")
	}
	w := tabwriter.NewWriter(s.Out, 0, 0, 2, ' ', tabwriter.AlignRight)
	_, err := io.WriteString(w, strings.TrimPrefix(text.String(), "\n"))
	return errors.Join(err, w.Flush())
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
