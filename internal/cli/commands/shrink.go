package commands

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"os/signal"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/shrink"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/load"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/cli/option"
	"raftsim/internal/cli/replay"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/capability"
	"raftsim/internal/util/abandon"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// shrinkFlags are those of `raftsim shrink`.
type shrinkFlags struct {
	load.Selection
	time   option.Optional[time.Duration]
	out    option.Optional[string]
	runs   option.Optional[int]
	force  bool
	mutant mutant.Flag
	// options are given to every run.
	options scenarios.Options
}

// mostShrinkRuns bounds --runs.
const mostShrinkRuns = 10_000_000

func shrinkCommand(s console.Streams) *cobra.Command {
	f := shrinkFlags{options: s.RunOptions()}
	cmd := &cobra.Command{
		Use:   "shrink [FILE] [--seed N]",
		Short: "Reduce a failing run to a minimal scenario",
		Long: `Reduce a failing run to a small scenario that fails for the same reason.

shrink removes faults, nodes, clients and options for as long as the same property fails for nodes
in the same roles. Where possible it replaces random choices with scripted events, so that the
result fails with every seed. An availability failure also keeps its cause: a connected majority
stays connected, and if the original passes without its faults, so does the result. If raftsim's
own Raft meets an expectation that yours misses, it still meets it in the result.

The result expects the violation, so raftsim run passes on it while the bug exists. Its header says
where it came from and often names a small change that makes it pass.

FILE is a scenario, a trace, a name printed by a fuzzer (such as night.jsonl:9) or a file under
testdata/fuzz. Without FILE, shrink takes the first failure of the last result. --seed, --search,
--failure and the search for a saved failure work as in replay.`,
		Example: `  raftsim shrink my.yaml --seed 173                   print the scenario
  raftsim shrink my.yaml --seed 173 -o minimal.yaml   write it to a file
  raftsim shrink trace.txt -o minimal.yaml`,
		Args:              option.OneArgument(false, "shrink takes one scenario file"),
		ValidArgsFunction: load.CompleteOneFile,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.spare(); err != nil {
				return err
			}
			if err := f.mutant.Become(cmd.Context(), s); err != nil {
				return err
			}
			path, err := f.Path(s, args)
			if err != nil {
				return err
			}
			return shrinkRun(cmd.Context(), s, path, f)
		},
	}
	f.Selection.Add(cmd)
	option.AddFileP(cmd, &f.out, "out", "o", "write the scenario to this file instead of stdout")
	option.AddOptional(cmd, &f.runs, "runs", "n", option.ReadCount(mostShrinkRuns),
		fmt.Sprintf("stop after about this many runs (default %d)", shrink.DefaultRuns))
	option.AddOptional(cmd, &f.time, "time", "time", option.ReadTime,
		"stop after about this time; 0 for no limit (default 10m)")
	cmd.Flags().BoolVar(&f.force, "force", false, "overwrite the --out file if it exists")
	f.mutant.Add(cmd, s)
	console.AddSubjectFlags(cmd, s)
	return cmd
}

// defaultShrinkTime bounds shrinking for subjects whose runs take seconds each, such as real servers.
const defaultShrinkTime = 10 * time.Minute

// limit returns a context that ends with --time or at a signal, and another one that only a signal ends.
func (f *shrinkFlags) limit(ctx context.Context) (searching, signaled context.Context, release func()) {
	signaled, stop := signal.NotifyContext(ctx, console.StopSignals()...)
	limit := defaultShrinkTime
	if f.time.Given {
		limit = cmp.Or(f.time.Value, math.MaxInt64)
	}
	searching, _, end := limitTime(signaled, limit)
	return searching, signaled, func() {
		end()
		stop()
	}
}

var errNotReproduced = errors.New("stopped before the failure was reproduced, so there is no result")

// shrinkWithin returns the smallest scenario that was found before ctx ended.
func shrinkWithin(ctx context.Context, file scenarios.File, seed uint64, o shrink.Options) (*shrink.Minimum, error) {
	var best atomic.Pointer[shrink.Minimum]
	o.Improved = best.Store
	o.Stop = func() bool { return ctx.Err() != nil }
	var final *shrink.Minimum
	var err error
	finished := abandon.Do(ctx, func() { final, err = shrink.Shrink(file, seed, o) })
	// Ctrl-C also kills the worker that runs the unmutated Raft, which is an error of the search.
	if finished && (err == nil || !errors.Is(ctx.Err(), context.Canceled)) {
		return final, err
	}
	if best.Load() == nil {
		return nil, errNotReproduced
	}
	return best.Load(), nil
}

// spare refuses to overwrite a non-empty file. Even an earlier result may have been edited.
func (f *shrinkFlags) spare() error {
	if !f.out.Given || f.force {
		return nil
	}
	about, err := os.Stat(f.out.Value)
	if err != nil || !about.Mode().IsRegular() || about.Size() == 0 {
		return nil // what is wrong with it the writing tells
	}
	return fmt.Errorf("%s exists; use --force to overwrite it", f.out.Value)
}

// reproduce returns the result of the run to shrink. A signal cancels its runs, and --time abandons them.
func (f *shrinkFlags) reproduce(
	searching, signaled context.Context, s console.Streams, run *load.Run,
) (*scenarios.Result, error) {
	o := f.options
	o.Canceled = signaled.Err
	var result *scenarios.Result
	var err error
	finished := abandon.Do(searching, func() {
		result, err = run.Find(s, &f.mutant, o)
		if result == nil && err == nil {
			result = new(run.File.Run(run.Seed, run.With(o)))
		}
	})
	if !finished || signaled.Err() != nil {
		s.Sayf("%v\n", errNotReproduced)
		return nil, console.Exit(console.ExitInconclusive)
	}
	return result, err
}

func shrinkRun(ctx context.Context, s console.Streams, path string, f shrinkFlags) error {
	run, err := f.Resolve(ctx, s, path, &f.mutant, f.options)
	if err != nil {
		return err
	}
	f.options.Mutant = mutant.Built
	searching, signaled, release := f.limit(ctx)
	defer release()
	original, err := f.reproduce(searching, signaled, s, &run)
	if err != nil {
		return err
	}
	file, seed := run.File, run.Seed
	f.options = run.With(f.options)
	if original.Fatal {
		return fmt.Errorf("cannot shrink %s with seed %d, because it crashes or hangs the process: %s",
			file.Path, seed, original.Detail)
	}
	run.ReportLoss(s, original, &f.mutant)
	lost := run.Lost() && original.Verdict == scenarios.Pass
	if lost || original.NotReproduced() || run.LacksSelected(original) {
		return console.Exit(console.ExitInconclusive)
	}
	sound, end, err := mutant.AskUnmutated()
	if err != nil {
		return err
	}
	defer func() {
		if searching.Err() == nil { // an abandoned search may still use the worker, which ends with this process
			end()
		}
	}()
	if sound == nil && !f.options.Subject.Capabilities().Has(capability.Reference) {
		sound = shrink.Sound // compare with the built-in Raft
	}
	o := shrink.Options{Sound: sound, Run: f.options, Runs: uint64(f.runs.Value), Mutant: f.mutant.Argument()}
	text := "shrinking " + file.Scenario.Name
	p := s.Pulse(func() string { return text })
	o.Each = func(runs uint64, entries int) {
		p.Update(func() {
			text = fmt.Sprintf("shrinking %s: %s, %s left", file.Scenario.Name, phrase.Count(runs, "run"),
				phrase.Entries(entries))
		})
	}
	m, err := shrinkWithin(searching, file, seed, o)
	p.Stop()
	if errors.Is(err, errNotReproduced) {
		s.Sayf("%v\n", err)
		return console.Exit(console.ExitInconclusive)
	}
	if reason := whyInconclusive(original); err != nil && reason != "" {
		s.Sayf("%s with seed %d: the run is inconclusive, so there is nothing to shrink: %s\n", file.Path, seed, reason)
		return console.Exit(console.ExitInconclusive)
	}
	if errors.Is(err, shrink.ErrPasses) {
		s.Sayf("%s with seed %d: %v\n", file.Path, seed, err)
		return console.Exit(console.ExitNothingRan)
	}
	if err != nil {
		return err
	}
	if !f.out.Given {
		s.Printf("%s", m.Format())
	} else if err := os.WriteFile(f.out.Value, m.Format(), 0o666); err != nil {
		s.Printf("%s", m.Format()) // it took long
		return err
	}
	s.Sayf("%s, %s, after %s: %s\n", phrase.Entries(len(m.Scenario.Timeline)),
		phrase.Count(m.Scenario.Cluster.Nodes, "node"), phrase.Count(m.Runs, "run"), m.Result.Line())
	m.Result.File = cmp.Or(f.out.Value, "<stdout>")
	if f.out.Given {
		command := verdict.ReplayCommand(&m.Result) // the file names its mutant
		command.Failure = m.Result.ID
		s.SayVerbatimf("  replay: %s\n", s.ForUser(command))
	}
	if searching.Err() == nil { // the account takes further runs
		f.options.Canceled = signaled.Err
		replay.PrintMinimal(s.ForReport(true), m, f.options)
	}
	if signaled.Err() != nil {
		s.Sayf("interrupted; this is the smallest scenario so far\n")
		return console.Exit(console.ExitInconclusive)
	}
	return nil
}

// whyInconclusive returns the reason why a run neither failed nor made its test, or "".
func whyInconclusive(r *scenarios.Result) string {
	switch {
	case r.Verdict == scenarios.Inconclusive:
		return r.Line()
	case r.Verdict == scenarios.Pass && assess.MissedTest(r) != nil:
		missed := assess.MissedTest(r)
		return verdict.CheckName(missed) + " was not tested: " + missed.Reason
	}
	return ""
}
