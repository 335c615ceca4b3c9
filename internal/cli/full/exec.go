package full

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/option"
	"raftsim/internal/model/assertion"
	"raftsim/internal/model/script"
	"raftsim/internal/util/phrase"
)

// maxExitCode is the highest exit code without a special meaning to shells.
const maxExitCode = 125

func execCommand(s console.Streams) *cobra.Command {
	var seeds option.SeedFlags
	var forced, strace bool
	cmd := &cobra.Command{
		Use:   "exec PROGRAM [ARG…]",
		Short: "Run a program or test deterministically in virtual time",
		Long: `Run a program in virtual time: sleeping takes no real time, and the same seed gives the same run.
The seed determines random numbers, thread order and delays, and in Go also select choices and map
order. The program is a Linux executable or script, or is compiled for WASI preview 1.

Use it with go test to run a package's tests under many seeds:

  go test -exec 'raftsim exec --seeds 1..100' ./...
  GOOS=wasip1 GOARCH=wasm go test -exec 'raftsim exec --seeds 1..100' ./...

The first failing run is printed in full, followed by a replay command for each failing test.
The program can read the host's files and environment. It changes no real file, except for the
profiles and artifacts that go test asks for. A native program may use threads, local sockets and
child processes. A WASI program may not, but runs on any host.

A failed assertion of an Antithesis SDK fails the run, whatever the program's exit code.

A seed depends on the environment. To replay it on another machine, set RAFTSIM_ENV to the names
of the variables to pass on, such as RAFTSIM_ENV=PATH,DEBUG, or to nothing to pass none.`,
		Example: `  raftsim exec --seed 7 program.wasm`,
		Args:    option.NeedsArgument("exec takes a program: raftsim exec PROGRAM"),
		RunE: func(cmd *cobra.Command, args []string) error {
			chosen, err := seeds.Pick(script.Seeds{{First: 1, Last: 1}})
			if err != nil {
				return err
			}
			if forced {
				s.SubjectFlags = "--" + containerFlag
			}
			if strace && (chosen.Len() > 1 || !isNative(args[0])) {
				return errors.New("--strace needs a native program and one seed")
			}
			e := execution{Streams: s, args: args, seeds: chosen, strace: strace, suggestsPreemption: isGoTest(args)}
			e.replay = func(seed uint64) string { return execReplay(s, args, seed) }
			return e.run(cmd.Context())
		},
	}
	seeds.Add(cmd)
	cmd.Flags().BoolVar(&strace, "strace", false, "print the program's system calls on standard error")
	addContainerFlag(cmd.Flags(), &forced)
	cmd.Flags().Lookup("seeds").Usage = "several seeds: 1..500, or 3,9 (default: seed 1)"
	cmd.Flags().SetInterspersed(false) // what follows the program belongs to it
	return cmd
}

// runner runs a program with one seed. It is safe for concurrent use.
type runner func(seed uint64, stdout, stderr io.Writer) outcome

// outcome describes how a program ended.
type outcome struct {
	// why is empty if the program succeeded. hint may explain a failure.
	why, hint string
	// limit is set if a failure may be due to a limit of raftsim.
	limit  bool
	code   int
	lasted time.Duration
	// keep writes the files that go test asked for. verify, if set, checks that the run repeats.
	keep, verify func() error
	// assertions holds the outcomes of the program's assertions, and failedAssertions the messages of the failed ones.
	assertions       assertion.Summary
	failedAssertions []string
	// warning describes assertion output that was ignored.
	warning string
}

// played is the result of one seed.
type played struct {
	seed    uint64
	outcome outcome
	output  transcript
}

// execution is a program that is to run with some seeds.
type execution struct {
	console.Streams
	args   []string
	seeds  script.Seeds
	strace bool
	// replay returns the command that repeats the run of a seed.
	replay func(seed uint64) string
	// suggestsPreemption makes a pass recommend raftsim go test.
	suggestsPreemption bool
}

func (e *execution) run(ctx context.Context) error {
	ctx, stop := watchGoTimeout(ctx, e.Streams, e.args)
	defer stop()
	run, err := e.newRunner(ctx)
	if err != nil {
		return err
	}
	live := e.seeds.Len() == 1
	if live {
		console.LeaveSignals()
		run = e.printing(run)
	}
	var assertions assertion.Summary
	failed, shown, finished := playAll(ctx, run, e.seeds, &assertions)
	if finished < e.seeds.Len() {
		e.Sayf("raftsim: interrupted after %d of %s\n", finished, phrase.Count(e.seeds.Len(), "seed"))
		if len(failed) == 0 {
			return console.Exit(console.ExitInconclusive) // without the output, which would say PASS
		}
	}
	if !live {
		if err := shown.output.replay(e.Out, e.Err); err != nil {
			return err
		}
	}
	printAssertions(e.Streams, &assertions)
	return e.conclude(shown, failed, finished)
}

func (e *execution) newRunner(ctx context.Context) (runner, error) {
	dir, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	args := overlapTests(e.args)
	if isNative(args[0]) {
		return nativeRunner(ctx, e.Streams, dir, args, e.strace)
	}
	return wasiRunner(ctx, e.Streams, dir, args)
}

// printing returns a runner that prints its output at once. It records only that of go test, because another program's
// may be endless.
func (e *execution) printing(run runner) runner {
	return func(seed uint64, stdout, stderr io.Writer) outcome {
		if !startedByGoTest(e.args) {
			return run(seed, e.Out, e.Err)
		}
		return run(seed, io.MultiWriter(e.Out, stdout), io.MultiWriter(e.Err, stderr))
	}
}

func printAssertions(s console.Streams, all *assertion.Summary) {
	for _, line := range all.Lines() {
		s.Sayf("%s\n", line)
	}
}

// playAll runs the seeds in parallel until ctx is canceled. It returns the failed runs in seed order, the run to print
// (the first failure, or else the first run), and the number of finished runs. It adds their assertions to a summary.
func playAll(
	ctx context.Context, run runner, seeds script.Seeds, assertions *assertion.Summary,
) (failed []*played, shown *played, finished uint64) {
	var (
		mu    sync.Mutex
		work  = make(chan uint64)
		group sync.WaitGroup
	)
	for range runtime.GOMAXPROCS(0) {
		group.Go(func() {
			for seed := range work {
				p := &played{seed: seed}
				p.outcome = run(seed, p.output.stdout(), p.output.stderr())
				if p.outcome.limit && ctx.Err() != nil {
					continue // interrupted
				}
				mu.Lock()
				finished++
				assertions.Add(p.outcome.assertions)
				switch bad := p.outcome.why != ""; {
				case bad:
					failed = append(failed, p)
				case shown == nil || p.seed < shown.seed:
					shown = p
				}
				mu.Unlock()
			}
		})
	}
	for seed := range seeds.All() {
		select {
		case work <- seed:
			continue
		case <-ctx.Done():
		}
		break
	}
	close(work)
	group.Wait()
	slices.SortFunc(failed, func(a, b *played) int { return cmp.Compare(a.seed, b.seed) })
	if len(failed) > 0 {
		shown = failed[0]
	}
	return failed, shown, finished
}

// conclude prints what failed and how to repeat it, and passes on the exit code.
func (e *execution) conclude(shown *played, runs []*played, seeds uint64) error {
	if err := shown.outcome.keep(); err != nil {
		return err
	}
	if warning := shown.outcome.warning; warning != "" {
		e.Sayf("raftsim: warning: %s\n", warning)
	}
	if shown.outcome.why == "" {
		if e.suggestsPreemption {
			e.Sayf("no failure with %s; raftsim go test also preempts goroutines, and so tries more schedules\n",
				phrase.Count(seeds, "seed"))
		}
		return nil
	}
	if why := shown.outcome.why; shown.outcome.code == 0 {
		e.Sayf("raftsim: %s failed after %v: %s\n",
			filepath.Base(e.args[0]), shown.outcome.lasted.Round(time.Millisecond), why)
	}
	if hint := shown.outcome.hint; hint != "" {
		e.Sayf("%s\n", hint)
	}
	if bytes.Contains(shown.output.bytes(true), []byte("panic: test timed out after ")) {
		e.Sayf("raftsim: -timeout counts virtual time, in which sleeps pass at once; raise it, or use -timeout 0\n")
	}
	if verify := shown.outcome.verify; verify != nil {
		if err := verify(); err != nil && !errors.Is(err, context.Canceled) {
			e.Sayf("raftsim: %v\n", err)
		}
	}
	if seeds > 1 {
		e.Sayf("%d of %d seeds failed; the output above is from seed %d\n", len(runs), seeds, shown.seed)
		for _, f := range byTest(runs) {
			e.SayVerbatimf("%s failed with seed %s\n  replay: %s\n", f.test, listed(f.seeds), e.replay(f.seeds[0]))
		}
	} else {
		e.SayVerbatimf("  replay: %s\n", e.replay(shown.seed))
	}
	if shown.outcome.limit {
		return console.Exit(console.ExitInconclusive)
	}
	return console.Exit(max(1, min(shown.outcome.code, maxExitCode)))
}
