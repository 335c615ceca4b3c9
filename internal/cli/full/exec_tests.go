package full

import (
	"context"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"raftsim/internal/cli/console"
	"raftsim/internal/hosts/wasi/exec"
	"raftsim/internal/util/abandon"
)

// This file knows how go test starts and ends a test binary, the binary's output files, and what it prints.

// overlapTests lets the parallel tests of a test binary overlap. Go's default for -parallel is the number of CPUs, and
// a program sees only one. The user's own -parallel comes later, and wins.
func overlapTests(args []string) []string {
	// The binary may follow a wrapper, such as env.
	at := max(1, slices.IndexFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "-test.") }))
	hasSubcommand := at < len(args) && !strings.HasPrefix(args[at], "-")
	if hasSubcommand || !isGoTest(args) {
		return args
	}
	return slices.Concat(args[:at], []string{"-test.parallel=16"}, args[at:])
}

// watchGoTimeout returns a context that ends when go test sends SIGQUIT, because the seeds have together exceeded its
// limit of real time. The go command then waits only a few seconds for the results.
func watchGoTimeout(ctx context.Context, s console.Streams, args []string) (_ context.Context, stop func()) {
	if !startedByGoTest(args) {
		return ctx, func() {}
	}
	ctx, cancel := context.WithCancel(ctx)
	quit, release := signal.NotifyContext(context.WithoutCancel(ctx), syscall.SIGQUIT)
	unwatch := context.AfterFunc(quit, func() {
		s.Sayf("raftsim: go test's -timeout also limits the real time of all seeds together; " +
			"raise it, or use -timeout 0\n")
		cancel()
	})
	return abandon.After(ctx, abandon.Grace), func() {
		unwatch()
		release()
		cancel()
	}
}

// coverDir is the flag for the directory of the coverage files, which the test names itself.
const coverDir = "gocoverdir"

// outputDir returns the directory for the output files of a test binary that runs in dir.
func outputDir(dir string, args []string) string {
	out := dir
	for _, a := range args {
		if v, ok := strings.CutPrefix(a, "-test.outputdir="); ok {
			out = v
			if !filepath.IsAbs(v) {
				out = filepath.Join(dir, v)
			}
		}
	}
	return out
}

// keptFiles returns the guest's names for [testFiles].
func keptFiles(dir string, args []string) []string {
	kept := testFiles(dir, args)
	for i := range kept {
		kept[i] = exec.GuestPath(kept[i])
	}
	return kept
}

// testFiles returns the profiles and artifacts that a test binary's arguments ask for.
func testFiles(dir string, args []string) []string {
	var kept []string
	out := outputDir(dir, args)
	for _, a := range args {
		name, value, _ := strings.Cut(a, "=")
		switch name {
		case "-test.artifacts":
			kept = append(kept, filepath.Join(out, "_artifacts"))
		case "-test.coverprofile", "-test.cpuprofile", "-test.memprofile", "-test.blockprofile", "-test.mutexprofile", "-test.trace",
			"-test.gocoverdir", "-test.testlogfile":
			if !filepath.IsAbs(value) {
				value = filepath.Join(out, value)
			}
			kept = append(kept, value)
		}
	}
	return kept
}

// failure is a test that failed, with the seeds that had it fail.
type failure struct {
	test  string
	seeds []uint64
}

// failedTest finds the tests in a test's output, those within others left out.
var failedTest = regexp.MustCompile(`(?m)^\x16?--- FAIL: (\S+)`)

// byTest sorts runs that failed by what failed in them, in the order in which it first did.
func byTest(runs []*played) []failure {
	var list []failure
	add := func(test string, seed uint64) {
		k := slices.IndexFunc(list, func(f failure) bool { return f.test == test })
		if k < 0 {
			k, list = len(list), append(list, failure{test: test})
		}
		if seeds := &list[k].seeds; len(*seeds) == 0 || (*seeds)[len(*seeds)-1] != seed {
			*seeds = append(*seeds, seed)
		}
	}
	for _, r := range runs {
		tests := failedTest.FindAllSubmatch(r.output.bytes(false), -1)
		for _, t := range tests {
			add(string(t[1]), r.seed)
		}
		for _, message := range r.outcome.failedAssertions {
			add("The assertion "+strconv.Quote(message), r.seed)
		}
		if len(tests) == 0 && r.outcome.why != assertionFailed {
			why, _, _ := strings.Cut(r.outcome.why, ":")
			add("The program ("+why+")", r.seed)
		}
	}
	return list
}

// listed names a few seeds.
func listed(seeds []uint64) string {
	const most = 8
	var b strings.Builder
	for k, seed := range seeds[:min(len(seeds), most)] {
		if k > 0 {
			b.WriteString(", ")
		}
		b.WriteString(strconv.FormatUint(seed, 10))
	}
	if more := len(seeds) - most; more > 0 {
		b.WriteString(" and " + strconv.Itoa(more) + " more")
	}
	return b.String()
}
