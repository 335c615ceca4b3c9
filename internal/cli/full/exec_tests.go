package full

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/cli/commands"
	"raftsim/internal/hosts/wasi/exec"
)

// What the go tool gives a test's program, and what the tests print, is known to this file alone.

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

// keptFiles returns the profiles and artifacts that a test binary's arguments ask for.
func keptFiles(dir string, args []string) []string {
	var kept []string
	out := outputDir(dir, args)
	for _, a := range args {
		name, value, _ := strings.Cut(a, "=")
		switch name {
		case "-test.artifacts":
			kept = append(kept, exec.GuestPath(filepath.Join(out, "_artifacts")))
		case "-test.coverprofile", "-test.cpuprofile", "-test.memprofile", "-test.blockprofile", "-test.mutexprofile", "-test.trace",
			"-test.gocoverdir", "-test.testlogfile":
			if !filepath.IsAbs(value) {
				value = filepath.Join(out, value)
			}
			kept = append(kept, exec.GuestPath(value))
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
		tests := failedTest.FindAllSubmatch(r.output.stdoutBytes(), -1)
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

// againLine is what to type to have a run again: all arguments have to be the same, since each may change what follows.
func againLine(args []string, seed uint64) string {
	dir, err := os.Getwd()
	run := "raftsim exec --seed " + strconv.FormatUint(seed, 10)
	if !slices.Contains(args, "-test.paniconexit0") { // which the go tool always gives
		for _, a := range args {
			run += " " + commands.ShellWord(a)
		}
		return envPrefix() + run
	}
	// The go tool runs a package's tests in the package's folder, wherever it was called.
	line, rest, of := "GOOS=wasip1 GOARCH=wasm go", "", " ."
	if isNative(args[0]) {
		line = "go"
	}
	switch {
	case err != nil:
	case inModule(dir):
		line += " -C " + commands.ShellWord(dir)
	default: // it was given files
		of = " " + commands.ShellWord(dir) + "/*.go"
	}
	line += " test -exec '" + run + "'"
	for _, a := range args[1:] {
		name, isTest := strings.CutPrefix(a, "-test.")
		switch {
		case name == "paniconexit0", name == "timeout=10m0s", strings.HasPrefix(name, "testlogfile="), strings.HasPrefix(name, "gocoverdir="),
			strings.HasPrefix(name, "outputdir="), strings.HasPrefix(name, "coverprofile="):
		case name == "v=true":
			line += " -v"
		case name == "v=test2json":
			line += " -json"
		case isTest:
			line += " -" + flagWord(name)
		default:
			rest += " " + commands.ShellWord(a)
		}
	}
	if rest != "" {
		rest = " -args" + rest
	}
	return envPrefix() + line + of + rest
}

// inModule says whether a folder is within a Go module.
func inModule(dir string) bool {
	for {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return true
		}
		up := filepath.Dir(dir)
		if up == dir {
			return false
		}
		dir = up
	}
}

// flagWord quotes the value of a flag for a shell.
func flagWord(flag string) string {
	name, value, ok := strings.Cut(flag, "=")
	if !ok {
		return name
	}
	return name + "=" + commands.ShellWord(value)
}
