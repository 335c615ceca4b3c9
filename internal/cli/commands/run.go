package commands

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/load"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/cli/option"
	"raftsim/internal/cli/render"
	"raftsim/internal/explain/where"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/script"
	"raftsim/internal/model/shape"
	"raftsim/internal/util/clihelp"
	"raftsim/scenarios"
)

// runFlags are those of `raftsim run`.
type runFlags struct {
	seeds       option.SeedFlags
	json        bool
	workers     option.Optional[int]
	determinism bool
	first       bool
	keepGoing   bool
	turns       bool
	fresh, last bool
	// byDefault is set if raftsim has chosen the scenarios of a costly subject.
	byDefault bool
	// covered is set if --cover observes the programs.
	covered  bool
	effort   option.Optional[assess.Effort]
	all      bool
	coverage bool
	details  bool
	known    option.Optional[string]
	junit    option.Optional[string]
	faults   faultFlags
	mutant   mutant.Flag
	reports  render.ReportsFlag
	// options are given to every run.
	options scenarios.Options
}

// mostWorkers bounds --workers: more than any machine has processors.
const mostWorkers = 1024

func runCommand(s console.Streams) *cobra.Command {
	f := runFlags{options: s.RunOptions()}
	cmd := &cobra.Command{
		Use:   "run [FILE…]",
		Short: "Run scenarios with many seeds and report the failures",
		Long: `Run scenarios with many seeds, on all CPUs, and print a table of the results.

Without arguments or flags, run takes a short tour of the built-in scenarios. A directory selects
all YAML files under it. Select a built-in scenario by name, such as "leader-failure", or a whole
group, such as "mit-6.5840". The group "cases" has five scenarios that adapt to any Raft: election,
leader failure, rapid timeouts, late joiner and log inconsistency. The group "rules" tests each rule
of Raft by itself; "raftsim docs rules" lists them.

The default run of a server starts with these two groups. If nothing has failed, it goes on to
snapshots, crash points, interruptions and generated runs. --effort quick runs only the two groups,
with one seed; thorough runs about ten times as much as normal. With --seed or --seeds, the default
is quick. The group "interrupt" injects a fault at each step of each activity, and "interrupt/join"
at those of one.

raftsim remembers the last result of each subject for replay, shrink and retest. The next default
run starts with what failed, and then with what was never reached. A pass still makes every run.

Failures are grouped by cause, rarest first. Each group has one example, with the commands that
replay and shrink it, and the entry that accepts it in a --known file. Faults that never took
effect are listed as not shown. Ctrl-C prints the results so far.

A scenario is skipped if it needs a feature that the Raft under test lacks, or injects a fault that
--faults or --skip-faults rules out.

A sample of runs is repeated to detect a nondeterministic Raft. --check-determinism repeats every
run, compares the two event by event, and checks nothing else.`,
		Example: `  raftsim run my.yaml                      use the seeds listed in the file
  raftsim run my.yaml --seeds 1..2000      use these seeds instead
  raftsim run leader-failure my-dir        run a built-in scenario and a directory
  raftsim run --all --known known.yaml     run all built-in scenarios; fail only on new failures
  raftsim run --compose compose.yaml       test your compose project; see also --server and --node`,
		ValidArgsFunction: load.CompleteFiles,
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.last {
				return printLast(s, cmd, args, f.json)
			}
			if len(args) == 0 && !f.all && s.Subject.Capabilities().Has(capability.Costly) {
				args, f.turns, f.byDefault = slices.Concat(cases.Paths(), cases.RulePaths()), true, true
			}
			if f.first && f.keepGoing {
				return errors.New("--first stops at a failure, and --keep-going continues after it; remove one of them")
			}
			f.covered = cmd.Flags().Changed("cover")
			if f.effort.Given && !f.byDefault && !slices.ContainsFunc(args, namesSweep) &&
				!slices.Contains(args, shape.Group) {
				return errors.New("--effort applies to the default run of a server, to interrupt and to shapes; " +
					"select seeds with --seeds instead")
			}
			if len(args) == 0 && cmd.Flags().NFlag() == 0 {
				return tour(cmd.Context(), s, &f)
			}
			if f.all && len(args) > 0 {
				return fmt.Errorf("--all runs every built-in scenario; remove either %s or --all", args[0])
			}
			if err := f.mutant.Become(cmd.Context(), s); err != nil {
				return err
			}
			return run(cmd.Context(), s, args, f)
		},
	}
	cmd.Flags().BoolVar(&f.all, "all", false, "run every built-in scenario")
	f.seeds.Add(cmd)
	option.AddOptional(cmd, &f.effort, "effort", "level", assess.ParseEffort,
		"size of a server's default run, or of interrupt: quick, normal or thorough")
	cmd.Flags().BoolVar(&f.json, "json", false, "print one JSON object per run instead of the report")
	option.AddOptional(cmd, &f.workers, "workers", "n", option.ReadCount(mostWorkers),
		"number of parallel runs (default: one per CPU)")
	cmd.Flags().BoolVar(&f.first, "first", false, "stop at the first violation that is not known")
	cmd.Flags().BoolVar(&f.keepGoing, "keep-going", false, "run the later stages of a default run after a failure too")
	cmd.Flags().BoolVar(&f.details, "details", false, "print a default run's whole result, instead of one screen")
	cmd.Flags().BoolVar(&f.last, "last", false, "print the whole result of the last run, and run nothing")
	cmd.Flags().BoolVar(&f.fresh, "fresh", false, "do not start a default run with what failed last time")
	addKnownFlag(cmd, &f.known)
	cmd.Flags().BoolVar(&f.coverage, "coverage", false, "count the faults injected and the cluster states reached")
	option.AddFile(cmd, &f.junit, "junit", "write a JUnit XML report to this file")
	cmd.Flags().BoolVar(&f.turns, "turns", false, "interleave the scenarios, one seed at a time")
	f.faults.add(cmd)
	f.mutant.Add(cmd, s)
	f.reports.Add(cmd)
	console.AddSubjectFlags(cmd, s)
	cmd.Flags().StringVar(&f.options.Without, "without", "", "do not check this `property`")
	_ = cmd.Flags().MarkHidden("without") // the replay lines do not carry it: it is for raftsim mutants
	cmd.Flags().BoolVar(&f.determinism, "check-determinism", false, "repeat every run and stop at the first difference")
	return cmd
}

func run(ctx context.Context, s console.Streams, paths []string, f runFlags) error {
	if err := f.checkDeterminismFlags(); err != nil {
		return err
	}
	if known := script.Properties(); f.options.Without != "" && !slices.Contains(known, f.options.Without) {
		return fmt.Errorf("--without %s: unknown property; want one of %s",
			clihelp.Quoted(f.options.Without), strings.Join(known, ", "))
	}
	seeds, err := f.seeds.Pick(nil)
	if err != nil {
		return err
	}
	files, err := load.Scenarios(s, paths, f.known.Value)
	if err != nil {
		return err
	}
	if len(paths) == 0 && !f.all && !s.Subject.Capabilities().Has(capability.Reference) {
		generated := cases.RulePaths()
		if seeds == nil { // each seed would repeat the whole sweep
			generated = append(append(generated, cases.InterruptPaths()...), shape.Group)
		}
		rules, err := load.Scenarios(s, generated)
		if err != nil {
			return err
		}
		files = append(files, rules...)
	}
	files, skipped, err := f.faults.applicable(s.ForReport(f.json), files)
	if err != nil {
		return err
	}
	if err := f.mutant.AsFilesSay(ctx, s, files); err != nil {
		return err
	}
	f.options.Mutant = mutant.Built
	failed, err := render.NewFailures(f.known.Value)
	if err != nil {
		return err
	}
	f.options.Continue = failed.Accepted.Continue()
	campaign := &assess.Runner{Assessment: assess.New(files, failed.Accepted), Plan: assess.Plan{
		Sweep: scenarios.SweepOptions{Workers: f.workers.Value, Turns: f.turns, Run: f.options},
		Seeds: seeds, Effort: f.chosenEffort(), Faults: f.faults.selection(), Default: f.byDefault, First: f.first,
		KeepGoing: f.keepGoing,
	}}
	for _, row := range campaign.Rows {
		row.Named = !f.byDefault && row.Case != nil && slices.Contains(paths, row.Case.Path())
	}
	r := render.ObserveRun(ctx, s, campaign, failed, render.Outputs{
		JSON: f.json, Coverage: f.coverage, Details: f.details, JUnit: f.junit.Value, Reports: &f.reports,
		Mutant: &f.mutant,
	})
	if f.determinism {
		jobs, total, err := campaign.JobsWithTrials(ctx)
		if err != nil {
			return err
		}
		return checkDeterminism(ctx, s, jobs, total, &f)
	}
	var functions func() *assess.Functions
	if f.byDefault && !f.covered && where.Unavailable(&f.options) == nil {
		functions = campaign.WatchFunctions()
	}
	f.recall(s, campaign)
	r.Start(functions)
	err = campaign.Run(ctx)
	r.Finish()
	if err != nil {
		return err
	}
	return r.Report(skipped)
}

// chosenEffort returns the effort of a run. Seeds without --effort select only the cases and rules.
func (f *runFlags) chosenEffort() assess.Effort {
	switch {
	case f.effort.Given:
		return f.effort.Value
	case f.byDefault && f.seeds.Given():
		return assess.Quick
	}
	return assess.Normal
}

func addKnownFlag(cmd *cobra.Command, path *option.Optional[string]) {
	option.AddInputFile(cmd, path, "known",
		"accept the failures in this YAML file; \"library\" accepts a Raft library's known bugs")
}

// namesSweep reports whether an argument selects the sweep, or one of its activities.
func namesSweep(path string) bool {
	group, _, _ := strings.Cut(path, "/")
	return group == interruption.Group
}
