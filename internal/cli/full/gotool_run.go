package full

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/hosts/wasi"
	"raftsim/internal/linux/preempt"
	"raftsim/internal/model/assertion"
	"raftsim/internal/model/script"
)

// testexecCommand is the value of go test's -exec flag.
func testexecCommand(s console.Streams) *cobra.Command {
	return &cobra.Command{
		Use: "testexec SEEDS HEAD TAIL BINARY [ARG…]", Hidden: true, DisableFlagParsing: true, Args: cobra.MinimumNArgs(4),
		RunE: func(cmd *cobra.Command, args []string) error {
			seeds, seedsErr := script.ParseSeeds(args[0])
			head, headErr := url.QueryUnescape(args[1])
			tail, tailErr := url.QueryUnescape(args[2])
			dir, err := os.Getwd()
			if err := errors.Join(seedsErr, headErr, tailErr, err); err != nil {
				return err
			}
			b := testBinary{Streams: s, path: args[3], dir: dir, seeds: seeds, replay: goReplay{head, tail}}
			if !isNative(b.path) {
				if b.wasm, err = wasi.Open(b.path, execMemory); err != nil {
					return err
				}
			}
			return b.run(cmd.Context(), args[4:])
		},
	}
}

// testBinary runs a package's tests. Each top-level test gets its own process, whose arguments do not depend on the
// verbosity or on the other tests selected. A seed therefore gives the same run with and without -v and -run.
type testBinary struct {
	console.Streams
	path, dir string
	wasm      *wasi.Program // nil for a native binary
	seeds     script.Seeds
	replay    goReplay
	flags     testFlags
	// ranTest is set once a process has found a test to run, which -skip may prevent.
	ranTest bool
}

// testProcess is a command line to run with every seed. pattern is empty if the process runs all selected tests.
type testProcess struct {
	name, pattern string
	args          []string
}

func (b *testBinary) run(ctx context.Context, args []string) error {
	b.flags = parseTestFlags(args)
	tests, err := b.list(ctx)
	if err != nil {
		return err
	}
	if len(tests) == 0 {
		return b.sweep(ctx, testProcess{name: filepath.Base(b.path), args: args})
	}
	summary, code := "PASS", console.Exit(console.ExitPass)
	for _, test := range tests {
		if err := b.sweep(ctx, test); errors.Is(err, errTestFailed) {
			summary, code = "FAIL", errTestFailed
			if b.flags.failFast {
				break
			}
		} else if err != nil {
			return err
		}
	}
	if b.flags.verbosity == "test2json" {
		summary = frameMarker + summary
	}
	if !b.ranTest {
		summary = noTests + summary
	}
	if _, err := fmt.Fprintln(b.Out, summary); err != nil {
		return err
	}
	return console.End(code)
}

const errTestFailed = console.Exit(console.ExitViolation)

func (b *testBinary) runner(ctx context.Context, args []string) (runner, error) {
	args = append([]string{b.path}, args...)
	if b.wasm != nil {
		return programRunner(b.Streams, b.wasm, b.dir, args), nil
	}
	return nativeRunner(ctx, b.Streams, b.dir, args, false)
}

var testName = regexp.MustCompile(`(Test|Example|Fuzz)[\pL\pN_]*\n`)

// list returns the selected tests, or none if they cannot run separately.
func (b *testBinary) list(ctx context.Context) (tests []testProcess, err error) {
	if b.flags.oneProcess {
		return nil, nil
	}
	run, err := b.runner(ctx, append([]string{framedOutput, "-test.list=^(Test|Example|Fuzz)"}, b.flags.rest...))
	if err != nil {
		return nil, err
	}
	var out strings.Builder
	if run(0, &out, io.Discard).why != "" {
		return nil, nil // the list may be incomplete
	}
	_, names, _ := strings.Cut(out.String(), preempt.ListMarker)
	for _, line := range testName.FindAllString(names, -1) {
		name := strings.TrimSpace(line)
		pattern, err := b.flags.patternFor(name)
		if err != nil {
			return nil, err
		}
		if pattern != "" && !slices.ContainsFunc(tests, func(t testProcess) bool { return t.name == name }) {
			args := append([]string{framedOutput, "-test.run=" + pattern}, b.flags.rest...)
			tests = append(tests, testProcess{name, pattern, args})
		}
	}
	return tests, nil
}

// sweep runs all seeds and prints the first failing run, or else the first run.
func (b *testBinary) sweep(ctx context.Context, test testProcess) error {
	run, err := b.runner(ctx, test.args)
	if err != nil {
		return err
	}
	var assertions assertion.Summary
	failed, shown, finished := playAll(ctx, run, b.seeds, &assertions)
	printAssertions(b.Streams, &assertions)
	if finished < b.seeds.Len() && len(failed) == 0 {
		b.Sayf("raftsim: interrupted in %s after %d of %d seeds\n", test.name, finished, b.seeds.Len())
		return console.Exit(console.ExitInconclusive)
	}
	var out strings.Builder
	if err := errors.Join(shown.output.replay(&out, &out), shown.outcome.keep()); err != nil {
		return err
	}
	text := out.String()
	b.ranTest = b.ranTest || !strings.Contains(text, noTests)
	if test.pattern != "" {
		if verdict := frameMarker + "--- FAIL: " + test.name + " "; len(failed) > 0 && !strings.Contains(text, verdict) {
			text += fmt.Sprintf("%s(%.2fs)\n", verdict, shown.outcome.lasted.Seconds()) // the process crashed
		}
		text = b.flags.format(text, len(failed) > 0)
	}
	if _, err := io.WriteString(b.Out, text); err != nil || len(failed) == 0 {
		return err
	}
	if strings.Contains(out.String(), "panic: test timed out after ") {
		b.Sayf("raftsim: -timeout counts virtual time, in which sleeps pass at once; raise it, or use -timeout 0\n")
	}
	b.reportFailures(test, failed, finished)
	return errTestFailed
}

func (b *testBinary) reportFailures(test testProcess, failed []*played, finished uint64) {
	first := failed[0].outcome
	if first.code == 0 {
		b.Sayf("raftsim: %s\n", first.why)
	}
	if first.hint != "" {
		b.Sayf("%s\n", first.hint)
	}
	if first.verify != nil {
		if err := first.verify(); err != nil && !errors.Is(err, context.Canceled) {
			b.Sayf("raftsim: %v\n", err)
		}
	}
	var seeds []uint64
	for _, run := range failed {
		seeds = append(seeds, run.seed)
	}
	b.Sayf("%s failed with %d of %d seeds: %s\n  replay: %s\n",
		test.name, len(failed), finished, listed(seeds), b.replay.command(seeds[0], test.pattern))
}
