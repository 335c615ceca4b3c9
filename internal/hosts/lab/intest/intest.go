// Package intest opens a lab solution from a Go test.
//
// The go command needs a program that adds preemption points while it compiles. A test has no raftsim command, so any
// program that imports this package serves as that tool, when it is started with the tool's arguments.
package intest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"time"

	"raftsim/internal/hosts/lab"
	"raftsim/internal/linux/preempt"
	"raftsim/internal/util/cachedir"
	"raftsim/scenarios/subject"
)

// init runs before the test's own package is initialized, and before its flags are parsed.
func init() {
	args := os.Args[1:]
	if len(args) < 4 || args[0] != "go" || args[1] != "toolexec" {
		return
	}
	maxStall, err := time.ParseDuration(args[2])
	if err == nil {
		err = preempt.RunTool(context.Background(), args[3], args[4:], maxStall, os.Stdout, os.Stderr)
	}
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() > 0 {
		os.Exit(exit.ExitCode()) // the tool has printed its error
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "raftsim:", err)
		os.Exit(1)
	}
	os.Exit(0)
}

// Open builds the solution in or below a directory as raftsim run --lab does, and runs its start-up check.
func Open(ctx context.Context, dir string) (*subject.Subject, error) {
	solution, err := lab.Find(dir)
	if err != nil {
		return nil, err
	}
	if err := preempt.CheckGo(ctx, []string{"-C", solution.Root}, lab.BuildEnv()); err != nil {
		return nil, err
	}
	self, err := preempt.QuotedSelf()
	if err != nil {
		return nil, err
	}
	cache, err := cachedir.Path("lab")
	if err != nil {
		return nil, fmt.Errorf("a lab needs a cache directory for its build: %w", err)
	}
	toolexec := preempt.ToolexecFlag(self, preempt.DefaultMaxStall)
	program, err := solution.Build(ctx, cache, announce, toolexec)
	if err != nil {
		return nil, err
	}
	under, _, err := solution.Open(ctx, program)
	return under, err
}

// announce explains the wait for a first build.
func announce(p lab.Progress) {
	if p.Count == 1 && p.Library {
		fmt.Fprintln(os.Stderr, "raftsim: compiling Go's libraries for the lab, only this once")
	}
}
