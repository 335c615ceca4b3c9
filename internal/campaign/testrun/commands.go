package testrun

import (
	"cmp"
	"flag"
	"fmt"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/util/cmdline"
	"raftsim/scenarios"
)

// A test prints commands that build the code again, because an installed raftsim lacks the edit that made the test
// fail. They name packages by import path and files by absolute path: go test runs a test in its package's directory,
// and does not say in which directory the user typed the command.

// BuiltInProgram is the import path of the command that runs the built-in Raft.
const BuiltInProgram = "raftsim/cmd/raftsim"

// Commands returns the lines that replay and shrink a run with the main package at an import path. file is the absolute
// path of the scenario, or the name of a built-in one.
func Commands(program, file string, r *scenarios.Result) string {
	text := ""
	for _, c := range []struct {
		label string
		cmdline.Command
	}{{"  replay: ", verdict.ReplayCommand(r)}, {"\n  shrink: ", verdict.ShrinkCommand(r)}} {
		if c.Verb != "" {
			c.Program, c.Scenario = goCommand("run", program), file
			text += c.label + c.String()
		}
	}
	return text
}

// KeepCommand returns the command that confirms the fix of a run's failure, and writes its regression test to a
// directory of the tested package.
func KeepCommand(program, dir string, r *scenarios.Result) string {
	if absolute, err := filepath.Abs(dir); err == nil {
		dir = absolute
	}
	c := cmdline.Command{
		Program: goCommand("run", program), Verb: "retest", Scenario: r.File, Seeds: cmdline.Seed(r.Seed),
		Failure: cmp.Or(verdict.FailureFlag(r.Property, r.Code), r.Property),
	}
	return c.With("--keep", dir).String()
}

// explainCommand returns a line, with its newline, whose command prints the explanation and the source lines of a
// violation. Go has already compiled the test, so that takes one build, whereas a program's replay takes two. It
// returns "" for a failure that a repetition cannot explain.
func explainCommand(subtest, seedFlag string, r *scenarios.Result) string {
	missedShare := r.Property == "" // by itself, that seed passes the test
	if missedShare || verdict.ShrinkCommand(r).Verb == "" {
		return ""
	}
	command := TestCommand(subtest, seedFlag, r.Seed)
	flag.Visit(func(f *flag.Flag) {
		if slices.Contains([]string{"known", "raftsim.known", "raftsim.effort"}, f.Name) { // they select the failure
			command += " -" + f.Name + " " + cmdline.Quote(f.Value.String())
		}
	})
	return "  explain: " + command + "\n"
}

// TestCommand returns the go test command that repeats a subtest with one seed, which seedFlag selects.
func TestCommand(subtest, seedFlag string, seed uint64) string {
	return fmt.Sprintf("%s %s %d", SubtestCommand(subtest), seedFlag, seed)
}

// SubtestCommand returns the go test command that repeats a subtest.
func SubtestCommand(subtest string) string {
	return fmt.Sprintf("%s -run %s", goCommand("test", testedPackage()), cmdline.Quote(subtestPattern(subtest)))
}

func subtestPattern(subtest string) string {
	subtest, _, _ = strings.Cut(subtest, "/seed=")
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(subtest), "/", "$/^") + "$"
}

// InRaftsim reports whether the running test belongs to raftsim's own module.
func InRaftsim() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && info.Main.Path == "raftsim"
}

// testedPackage returns the import path of the running test's package, or "" if go test was given files.
func testedPackage() string {
	info, ok := debug.ReadBuildInfo()
	if !ok || strings.HasPrefix(info.Path, "command-line-arguments") {
		return ""
	}
	return strings.TrimSuffix(info.Path, ".test")
}

// goCommand returns a go command with the build tags of the running test. pkg may be "".
func goCommand(verb, pkg string) string {
	words := []string{"go", verb}
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			if s.Key == "-tags" {
				words = append(words, s.Key, cmdline.Quote(s.Value))
			}
		}
	}
	if pkg != "" {
		words = append(words, cmdline.Quote(pkg))
	}
	return strings.Join(words, " ")
}
