package command

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"raftsim/scenarios/internal/commands"
	"raftsim/scenarios/script"
	"raftsim/scenarios/subject/wasi"
	"raftsim/scenarios/subject/wasi/exec"
)

// execMemory is how much memory a program may have, all that WebAssembly has addresses for.
const execMemory = 4 << 30

func execCommand(s commands.Streams) *cobra.Command {
	var seeds commands.SeedFlags
	cmd := &cobra.Command{
		Use:   "exec PROGRAM.wasm [ARG…]",
		Short: "Run a program or test deterministically in virtual time",
		Long: `Run a program compiled for WASI preview 1 in virtual time: sleeping takes no real time, and the same
seed gives the same run. The seed determines random numbers and timer delays, and in Go also select
choices and map order.

Use it with go test to run a package's tests under many seeds:

  GOOS=wasip1 GOARCH=wasm go test -exec 'raftsim exec --seeds 1..100' ./...

The first failing run is printed in full, followed by a replay command for each failing test.
The program can read the host's files and environment. Its writes are discarded, except for the
profiles and artifacts that go test asks for. There are no sockets or subprocesses; in Go,
connections within the program work.`,
		Example: `  raftsim exec --seed 7 program.wasm`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return errors.New("exec takes a program: raftsim exec PROGRAM.wasm")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			chosen, err := seeds.Pick(script.Seeds{{First: 1, Last: 1}})
			if err != nil {
				return err
			}
			return play(cmd.Context(), s, chosen, args)
		},
	}
	seeds.Add(cmd)
	cmd.Flags().Lookup("seeds").Usage = "several seeds: 1..500, or 3,9 (default: seed 1)"
	cmd.Flags().SetInterspersed(false) // what follows the program belongs to it
	return cmd
}

// played is the result of one seed.
type played struct {
	seed    uint64
	outcome exec.Outcome
	output  transcript
}

func play(ctx context.Context, s commands.Streams, seeds script.Seeds, args []string) error {
	program, err := wasi.Open(args[0], execMemory)
	if err != nil {
		return err
	}
	dir, err := os.Getwd()
	if err != nil {
		return err
	}
	c := &exec.Command{
		Program: program, Args: append([]string{filepath.Base(args[0])}, args[1:]...), Env: lasting(os.Environ()),
		Dir: exec.GuestPath(dir), Files: exec.NewFiles(), In: exec.NewInput(s.In), Keep: keptFiles(dir, args[1:]),
	}
	if seeds.Len() == 1 {
		commands.LeaveSignals()
		p := played{seed: seeds[0].First}
		p.outcome = c.Run(p.seed, s.Out, s.Err)
		return concludeExec(s, c, args, &p, []*played{&p}, 1)
	}
	failed, shown, finished := playAll(ctx, c, seeds)
	if finished < seeds.Len() {
		s.Sayf("raftsim: interrupted after %d of %d seeds\n", finished, seeds.Len())
		if len(failed) == 0 {
			return commands.Exit(commands.ExitInconclusive) // without the output, which would say PASS
		}
	}
	if err := shown.output.replay(s.Out, s.Err); err != nil {
		return err
	}
	return concludeExec(s, c, args, shown, failed, finished)
}

// playAll runs the seeds in parallel until ctx is canceled. It returns the failed runs in seed order, the run to print
// (the first failure, or else the first run), and the number of finished runs.
func playAll(
	ctx context.Context, c *exec.Command, seeds script.Seeds,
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
				p.outcome = c.Run(seed, p.output.stdout(), p.output.stderr())
				mu.Lock()
				finished++
				switch bad := p.outcome.Failed(); {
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

// concludeExec says what failed and how to have it again, and passes on the exit code.
func concludeExec(s commands.Streams, c *exec.Command, args []string, shown *played, runs []*played,
	seeds uint64) error {
	if err := shown.outcome.Keep(); err != nil {
		return err
	}
	if !shown.outcome.Failed() {
		return nil
	}
	if why := shown.outcome.Why(); shown.outcome.Code == 0 {
		s.Sayf("raftsim: %s failed after %v: %s\n", c.Args[0], shown.outcome.Lasted.Round(time.Millisecond), why)
	}
	if shown.outcome.Beyond {
		s.Sayf("A WASI program cannot start or connect to other processes; only in-process connections work.\n")
	}
	if seeds > 1 {
		s.Sayf("%d of %d seeds failed; the output above is from seed %d\n", len(runs), seeds, shown.seed)
		for _, f := range byTest(runs) {
			s.Sayf("%s failed with seed %s\n  replay: %s\n", f.test, listed(f.seeds), againLine(args, f.seeds[0]))
		}
	} else {
		s.Sayf("  replay: %s\n", againLine(args, shown.seed))
	}
	return commands.Exit(max(1, int(min(shown.outcome.Code, 125))))
}

// lasting leaves out of an environment what differs from one terminal to the next, and would make another run of the same seed.
func lasting(env []string) []string {
	env = slices.DeleteFunc(slices.Clone(env), func(v string) bool {
		name, _, _ := strings.Cut(v, "=")
		return slices.Contains([]string{"", "_", "PWD", "OLDPWD", "SHLVL", "TMPDIR", "TERM", "COLUMNS", "LINES", "WINDOWID"}, name) ||
			strings.HasPrefix(name, "SSH_") || strings.HasPrefix(name, "XDG_SESSION")
	})
	slices.Sort(env)
	return env
}
