package full

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/linux/preempt"
	"raftsim/internal/model/script"
)

func goCommand(s console.Streams) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "go COMMAND",
		Short: "Test or build Go code with seeded goroutine preemption",
		Long: `Run go test or go build so that goroutines can be preempted or stalled at locks, atomics, channel
operations, I/O and function calls. The seed chooses the points. No source file is changed.
See docs/flaky-tests.md.`,
		Example: `  raftsim go test --seeds 1..100 ./...
  raftsim go build -o node .`,
	}
	test := &cobra.Command{
		Use:   "test [GO FLAGS] [PACKAGES]",
		Short: "Run tests in virtual time under many goroutine schedules",
		Long: `Build tests with preemption points and run them as raftsim exec does. As with go test, a package's
tests share one process. A seed repeats only with the same flags. Other flags are passed to go test.`,
		Example: `  raftsim go test --seeds 1..100 ./...
  GOOS=wasip1 GOARCH=wasm raftsim go test --seed 7 -v -run TestElection`,
	}
	build := &cobra.Command{
		Use:   "build [GO FLAGS] [PACKAGES]",
		Short: "Build a program with preemption points for exec, --node or --server",
		Long: `Build a program with preemption points. Use it only in the simulator, with exec, --node or --server.
Other flags are passed to go build.`,
		Example: `  raftsim go build -o node .
  raftsim fuzz --node ./node`,
	}
	cmd.AddCommand(wrapGo(s, test), wrapGo(s, build), toolexecCommand(s), testexecCommand(s))
	return cmd
}

// wrapGo makes cmd run the go subcommand of the same name.
func wrapGo(s console.Streams, cmd *cobra.Command) *cobra.Command {
	var line goLine
	line.declare(cmd)
	cmd.DisableFlagParsing = true
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := line.parse(cmd.Flags(), args); err != nil {
			return err
		}
		if line.help {
			return cmd.Help()
		}
		return runGo(cmd.Context(), s, cmd.Name(), &line)
	}
	return cmd
}

func runGo(ctx context.Context, s console.Streams, verb string, line *goLine) error {
	if err := preempt.CheckGo(ctx, line.chdir, nil); err != nil {
		return err
	}
	self, err := preempt.QuotedSelf()
	if err != nil {
		return err
	}
	args := slices.Concat([]string{verb}, line.chdir)
	args = append(args, preempt.ToolexecFlag(self, line.maxStall))
	if verb == "test" {
		replay := line.replay()
		args = append(args, fmt.Sprintf("-exec=%s go testexec '%v' '%s' '%s'",
			self, line.seeds, url.QueryEscape(replay.head), url.QueryEscape(replay.tail)))
	}
	cmd := exec.CommandContext(ctx, "go", slices.Concat(args, line.goArgs, line.testArgs)...)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.Stdout, cmd.Stderr = s.Out, s.Err
	err = cmd.Run()
	if ctx.Err() != nil {
		return console.Exit(console.ExitInconclusive)
	}
	return forwardExit(err)
}

// forwardExit passes on the exit code of a child process, which has already printed its error.
func forwardExit(err error) error {
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() > 0 {
		return console.Exit(exit.ExitCode())
	}
	return err
}

// testexecCommand is the value of go test's -exec flag.
func testexecCommand(s console.Streams) *cobra.Command {
	return &cobra.Command{
		Use: "testexec SEEDS HEAD TAIL BINARY [ARG…]", Args: cobra.MinimumNArgs(4),
		Hidden: true, DisableFlagParsing: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			seeds, seedsErr := script.ParseSeeds(args[0])
			head, headErr := url.QueryUnescape(args[1])
			tail, tailErr := url.QueryUnescape(args[2])
			if err := errors.Join(seedsErr, headErr, tailErr); err != nil {
				return err
			}
			e := execution{Streams: s, args: args[3:], seeds: seeds, replay: goReplay{head, tail}.command}
			return e.run(cmd.Context())
		},
	}
}

// toolexecCommand is the value of the go command's -toolexec flag.
func toolexecCommand(s console.Streams) *cobra.Command {
	return &cobra.Command{
		Use: "toolexec MAX-STALL TOOL [ARG…]", Hidden: true, DisableFlagParsing: true, Args: cobra.MinimumNArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			maxStall, err := time.ParseDuration(args[0])
			if err != nil {
				return err
			}
			return forwardExit(preempt.RunTool(cmd.Context(), args[1], args[2:], maxStall, s.Out, s.Err))
		},
	}
}
