package commands

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"raftsim/scenarios"
	"raftsim/scenarios/shrink"
)

// shrinkFlags are those of `raftsim shrink`.
type shrinkFlags struct {
	seed   Optional[uint64]
	out    Optional[string]
	runs   Optional[int]
	force  bool
	mutant mutantFlag
	// options are given to every run.
	options scenarios.Options
}

// mostShrinkRuns bounds --runs.
const mostShrinkRuns = 10_000_000

func shrinkCommand(s Streams) *cobra.Command {
	var f shrinkFlags
	f.options.Subject, f.options.Elsewhere = s.Subject, s.elsewhere
	cmd := &cobra.Command{
		Use:   "shrink FILE [--seed N]",
		Short: "Make a minimal scenario of a run that failed",
		Long: `Turn a run that failed into a small scenario that fails in the same way.

The run is played again and again with less in it, as long as the same property breaks for nodes
in the same roles. Random choices become events at fixed times. The fewest entries, nodes and
clients are left.

The scenario says what it shows and how it was found, and often the smallest change with which
it passes. It expects the violation, so raftsim run passes on it. Where possible it fails with
every seed. With --mutant, it passes for the Raft without that fault. If your own Raft misses an
expectation that raftsim's meets, raftsim's still meets it in the small scenario. A file that is
there is replaced only with --force, since you may have edited it.

FILE may also be a trace that raftsim replay --trace has printed; a name that raftsim fuzz or go
test -fuzz has, such as fuzz-timeouts:0101640f; or a file below testdata/fuzz. --seed can be
left out if the file names only one seed. If the file expects a violation, the default is the
first seed that has it.`,
		Example: `  raftsim shrink my.yaml --seed 173                   print the scenario
  raftsim shrink my.yaml --seed 173 -o minimal.yaml   write it to a file
  raftsim shrink trace.txt -o minimal.yaml`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 {
				return fmt.Errorf("shrink takes one scenario file, not %d", len(args))
			}
			return nil
		},
		ValidArgsFunction: CompleteOneFile,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.spare(); err != nil {
				return err
			}
			if err := f.mutant.become(cmd.Context(), s); err != nil {
				return err
			}
			return shrinkRun(cmd.Context(), s, args[0], f)
		},
	}
	AddOptional(cmd, &f.seed, "seed", "seed", readSeed, "the seed of the run (default: that of the file, where it has one; see above)")
	addFileShort(cmd, &f.out, "out", "o", "write the scenario to this file, and not to stdout")
	AddOptional(cmd, &f.runs, "runs", "n", ReadCount(mostShrinkRuns), fmt.Sprintf("end after so many runs (default: %d)", shrink.DefaultRuns))
	cmd.Flags().BoolVar(&f.force, "force", false, "with --out: write over a file that is there")
	f.mutant.add(cmd, s)
	addSubjectFlags(cmd, s)
	return cmd
}

// spare refuses a file to write to that holds something, be it an earlier minimum: somebody may have edited that.
func (f *shrinkFlags) spare() error {
	if !f.out.Given || f.force {
		return nil
	}
	about, err := os.Stat(f.out.Value)
	if err != nil || !about.Mode().IsRegular() || about.Size() == 0 {
		return nil // what is wrong with it the writing tells
	}
	return fmt.Errorf("%s exists; --force writes over it", f.out.Value)
}

func shrinkRun(ctx context.Context, s Streams, path string, f shrinkFlags) error {
	file, seed, err := oneRun(ctx, s, path, f.seed, &f.mutant, f.options, "which run is to be shrunk?")
	if err != nil {
		return err
	}
	f.options.Mutant = Mutated
	if f.options.Elsewhere != nil {
		if r := file.Run(seed, f.options); r.Fatal {
			return fmt.Errorf("%s with seed %d ends the process that plays it, and cannot be shrunk: %s", file.Path, seed, r.Detail)
		}
	}
	sound, end, err := askSound()
	if err != nil {
		return err
	}
	defer end()
	if sound == nil && f.options.Subject != nil {
		sound = shrink.Sound // by the Raft that ships
	}
	o := shrink.Options{Sound: sound, Run: f.options, Runs: uint64(f.runs.Value), Mutant: f.mutant.argument}
	text := "shrinking " + file.Scenario.Name
	p := s.Pulse(func() string { return text })
	o.Each = func(runs uint64, entries int) {
		p.Update(func() {
			text = fmt.Sprintf("shrinking %s: %s, %s left", file.Scenario.Name, Count(runs, "run"), EntriesOf(entries))
		})
	}
	m, err := shrink.Shrink(file, seed, o)
	p.Stop()
	if errors.Is(err, shrink.ErrPasses) {
		s.Sayf("%s with seed %d: %v\n", file.Path, seed, err)
		return Exit(ExitNothingRan)
	}
	if err != nil {
		return err
	}
	if !f.out.Given {
		s.Printf("%s", m.Format())
	} else if err := writeFile(f.out.Value, func(w io.Writer) error { _, err := w.Write(m.Format()); return err }); err != nil {
		s.Printf("%s", m.Format()) // it took long
		return err
	}
	s.Sayf("%s, %s, after %s: %s\n", EntriesOf(len(m.Scenario.Timeline)), Count(uint64(m.Scenario.Cluster.Nodes), "node"), Count(m.Runs, "run"), m.Result.Line())
	if f.out.Given {
		m.Result.File = f.out.Value
		s.Sayf("  replay: %s\n", m.Result.Replay()) // the file says which mutant it is for
	}
	return nil
}

func EntriesOf(n int) string {
	if n == 1 {
		return "1 entry"
	}
	return fmt.Sprintf("%d entries", n)
}
