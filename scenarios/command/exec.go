package command

import (
	"bytes"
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
		Short: "Play any program in virtual time, decided by a seed",
		Long: `Play a program that was compiled for WASI preview 1, in virtual time: to sleep takes no time, and the
same seed gives the same run. The seed decides random numbers and by how much each sleep takes
longer, and so, in a program written in Go, also what a select picks and the order of a map.

It is made for the go tool, which then plays a package's tests with many seeds:

  GOOS=wasip1 GOARCH=wasm go test -exec 'raftsim exec --seeds 1..100' ./...

The first run that failed is shown in full, and for each test that failed the command that has it fail again.
The program sees the machine's files and the environment. What it writes to files is gone
afterwards, but for the profiles that go test asks for. There are no sockets and no other processes; in Go,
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

// played is what a run with a seed came to.
type played struct {
	seed     uint64
	outcome  exec.Outcome
	out, err bytes.Buffer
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
	runs, shown := playAll(ctx, c, seeds)
	if shown == nil {
		return commands.Exit(commands.ExitInconclusive)
	}
	_, _ = s.Out.Write(shown.out.Bytes())
	_, _ = s.Err.Write(shown.err.Bytes())
	return concludeExec(s, c, args, shown, runs, seeds.Len())
}

// playAll plays every seed, on all processors. It returns the runs that failed, by seed, and the one to show in full: the first that
// failed, or else the first.
func playAll(ctx context.Context, c *exec.Command, seeds script.Seeds) (failed []*played, shown *played) {
	var (
		mu    sync.Mutex
		work  = make(chan uint64)
		group sync.WaitGroup
	)
	for range runtime.GOMAXPROCS(0) {
		group.Go(func() {
			for seed := range work {
				p := &played{seed: seed}
				p.outcome = c.Run(seed, &p.out, &p.err)
				mu.Lock()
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
	return failed, shown
}

// concludeExec says what failed and how to have it again, and passes on the exit code.
func concludeExec(s commands.Streams, c *exec.Command, args []string, shown *played, runs []*played, seeds uint64) error {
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
		s.Sayf("A program for WASI can start no other and connect to none: only connections within it work.\n")
	}
	if seeds > 1 {
		s.Sayf("%d of %d seeds failed; above is seed %d\n", len(runs), seeds, shown.seed)
		for _, f := range byTest(runs) {
			s.Sayf("%s with seed %s\n  again: %s\n", f.test, listed(f.seeds), againLine(args, f.seeds[0]))
		}
	} else {
		s.Sayf("  again: %s\n", againLine(args, shown.seed))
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
