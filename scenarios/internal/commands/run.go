package commands

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/scenarios"
	"raftsim/scenarios/script"
)

// runFlags are those of `raftsim run`.
type runFlags struct {
	seeds       SeedFlags
	json        bool
	workers     Optional[int]
	determinism bool
	first       bool
	turns       bool
	all         bool
	coverage    bool
	junit       Optional[string]
	mutant      mutantFlag
	reports     reportsFlag
	// options are given to every run.
	options scenarios.Options
}

// mostWorkers bounds --workers: more than any machine has processors.
const mostWorkers = 1024

func runCommand(s Streams) *cobra.Command {
	var f runFlags
	f.options.Subject, f.options.Elsewhere = s.Subject, s.elsewhere
	cmd := &cobra.Command{
		Use:   "run [FILE…]",
		Short: "Play scenarios with many seeds, and say which runs failed",
		Long: `Play scenarios with many seeds, on all processors, and print a table of what passed.

Without a file or a flag it plays a few shipped scenarios in a few seconds. A folder stands for
the .yaml and .yml files in it. Shipped scenarios are found by their names: "leader-failure", or
"mit-6.5840" for all of a folder.

Each failure is printed in one line, with the commands that replay and shrink it. If a fault in
a scenario never took effect, in no run, it is listed as not exercised. Ctrl-C prints what was
found so far.

--check-determinism plays every run twice and compares them event by event. It judges nothing
else.`,
		Example: `  raftsim run my.yaml                        with the seeds that the file names
  raftsim run my.yaml --seeds 1..2000        with others
  raftsim run leader-failure my-folder       several, shipped ones among them
  raftsim run --all                          every shipped scenario, in about a minute`,
		ValidArgsFunction: completeFiles,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 && cmd.Flags().NFlag() == 0 {
				return tour(cmd.Context(), s, &f)
			}
			if f.all && len(args) > 0 {
				return fmt.Errorf("--all plays every shipped scenario; leave out %s, or --all", args[0])
			}
			if err := f.mutant.become(cmd.Context(), s); err != nil {
				return err
			}
			return run(cmd.Context(), s, args, f)
		},
	}
	cmd.Flags().BoolVar(&f.all, "all", false, "play every shipped scenario")
	f.seeds.Add(cmd)
	cmd.Flags().BoolVar(&f.json, "json", false, "print one JSON object a run, and no table")
	AddOptional(cmd, &f.workers, "workers", "n", ReadCount(mostWorkers), "how many runs at once (default: one for each processor)")
	cmd.Flags().BoolVar(&f.first, "first", false, "end with the first violation")
	cmd.Flags().BoolVar(&f.coverage, "coverage", false, "list the faults that took effect, and which known situations the runs reached")
	AddFile(cmd, &f.junit, "junit", "write a summary in JUnit's format to this file")
	cmd.Flags().BoolVar(&f.turns, "turns", false, "let several files take turns, seed by seed")
	f.mutant.add(cmd, s)
	f.reports.add(cmd)
	addSubjectFlags(cmd, s)
	cmd.Flags().StringVar(&f.options.Without, "without", "", "do not judge this `property`")
	_ = cmd.Flags().MarkHidden("without") // the replay lines do not carry it: it is for raftsim mutants
	cmd.Flags().BoolVar(&f.determinism, "check-determinism", false, "play every run twice, and stop at the first event that differs")
	return cmd
}

func run(ctx context.Context, s Streams, paths []string, f runFlags) error {
	if f.determinism && f.json {
		return errors.New("--check-determinism compares runs and prints no objects; give one of it and --json")
	}
	if known := script.Properties(); f.options.Without != "" && !slices.Contains(known, f.options.Without) {
		return fmt.Errorf("--without %s: unknown property; known are %s", Quoted(f.options.Without), strings.Join(known, ", "))
	}
	seeds, err := f.seeds.Pick(nil)
	if err != nil {
		return err
	}
	files, err := load(s, paths)
	if err != nil {
		return err
	}
	if err := f.mutant.asFilesSay(ctx, s, files); err != nil {
		return err
	}
	f.options.Mutant = Mutated
	total := uint64(0)
	jobs := make([]scenarios.Job, len(files))
	for i, file := range files {
		jobs[i] = scenarios.Job{File: file, Seeds: seeds}
		if seeds == nil {
			total += file.Scenario.Seeds.Len()
		} else {
			total += seeds.Len()
		}
	}
	if f.determinism {
		return checkDeterminism(ctx, s, jobs, total, &f)
	}

	t := NewTable(files)
	p := newProgress(s, total)
	sweeping, enough := context.WithCancel(ctx)
	defer enough()
	found := false
	var unwritten error
	byPath := map[string]scenarios.File{}
	for _, file := range files {
		byPath[file.Path] = file
	}
	o := scenarios.SweepOptions{Workers: f.workers.Value, Turns: f.turns, Run: f.options}
	sum := scenarios.Sweep(sweeping, jobs, o, func(r scenarios.Result) {
		if found {
			return // it was under way when the first was found
		}
		if f.first && r.Verdict == scenarios.Violation {
			found = true
			enough()
		}
		p.step(r.Scenario, r.Verdict != scenarios.Pass)
		t.Add(&r)
		if f.junit.Given {
			t.keep(s, &r, &f.mutant)
		}
		if f.json {
			p.Aside(func() {
				if s.PrintJSON(s.NewRecord(&r, f.mutant.replay(&r))) != nil {
					enough() // nobody hears what more runs have to say
				}
			})
			return
		}
		if r.Verdict != scenarios.Pass {
			if failure, stack := t.worthTelling(&r); failure {
				p.Aside(func() {
					tell(s, &r, &f.mutant, stack)
					unwritten = errors.Join(unwritten, f.reports.write(s, byPath[r.File], &r, r.File, f.options, &f.mutant))
				})
			}
		}
	})
	p.Stop()
	if !f.json {
		t.Print(s)
	}
	t.PrintUntold(s)
	interrupted := ctx.Err() != nil && sum.Interrupted
	sayOutcome(s, &sum, p.took(interrupted), t.virtual())
	if f.coverage {
		printCoverage(s, &sum)
	} else if sum.Runs > 0 {
		s.Sayf("%s; --coverage lists all that happened, and what never did\n", whatWentWrong(sum.Faults))
	}
	if f.junit.Given {
		if err := t.junit(s, sum.Unreached).write(f.junit.Value); err != nil {
			return err
		}
	}
	return errors.Join(unwritten, conclude(s, sum, interrupted))
}

// tell prints a failure: the property in one line, the stack if it is wanted, the one command that replays it, and the one
// that shrinks it.
func tell(s Streams, r *scenarios.Result, mutant *mutantFlag, stack bool) {
	s.Sayf("%s\n", lineInColor(s, r))
	if stack {
		s.Sayf("%s\n", indented(r.Stack))
	}
	s.Sayf("  replay: %s\n", mutant.replay(r))
	if shrink := r.Shrink(); shrink != "" {
		s.Sayf("  shrink: %s\n", mutant.with(shrink))
	}
}

// lineInColor is what was wrong with a run, for err, the property in colour.
func lineInColor(s Streams, r *scenarios.Result) string {
	if property, rest, ok := strings.Cut(r.Line(), ": "); ok && property == r.Property {
		return s.paintErr(verdictColor(r.Verdict), property) + ": " + rest
	}
	return r.Line()
}

// indented sets a text of several lines in by two blanks.
func indented(text string) string {
	return "  " + strings.ReplaceAll(strings.TrimRight(text, "\n"), "\n", "\n  ")
}

// conclude says what there is to say about the sweep as a whole, and picks the exit code. A sweep that was
// interrupted has not passed: whatever it found counts, and when that is nothing it is inconclusive.
func conclude(s Streams, sum scenarios.Summary, interrupted bool) error {
	code := CodeFor(sum.Verdicts)
	if interrupted && code == ExitPass {
		code = ExitInconclusive
	}
	for _, u := range sum.Unreached {
		s.Sayf("%s: no seed reached %q, which the file says happens sometimes\n", u.File.Path, u.State)
		code = ExitViolation
	}
	return End(code)
}

// completeFiles offers the shipped scenarios and lets the shell offer files.
func completeFiles(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	files, err := scenarios.Shipped()
	if err != nil {
		return nil, cobra.ShellCompDirectiveError
	}
	var names []string
	for _, f := range files {
		if !slices.Contains(args, f.Short()) {
			names = append(names, f.Short())
		}
	}
	return names, cobra.ShellCompDirectiveDefault
}

// CompleteOneFile is completeFiles for commands that take one.
func CompleteOneFile(cmd *cobra.Command, args []string, word string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return completeFiles(cmd, args, word)
}
