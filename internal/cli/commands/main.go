// Package commands declares the flags of the commands that work with any subject, and dispatches a command line.
//
// Every adapter compiles this package, so it must not import gRPC, Prometheus, a WebAssembly runtime or go/types.
// Commands that need them are in raftsim/internal/cli/full, which adds them through a [console.Extension].
package commands

import (
	"context"
	"os"
	"os/signal"
	"time"

	"raftsim/internal/builtin"
	"raftsim/internal/campaign/child"
	"raftsim/internal/campaign/recall"
	"raftsim/internal/campaign/worker/subprocess"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/explain/gotrace"
	"raftsim/internal/util/abandon"
	"raftsim/internal/util/activity"
	"raftsim/internal/util/collector"
	"raftsim/scenarios/subject"
)

// repeatedSignal is the time within which further signals count as the first. Shells and supervisors may signal both a
// process and its group.
const repeatedSignal = 500 * time.Millisecond

// Main runs the process's command line and exits. Without a subject it tests the built-in Raft.
func Main(ext console.Extension, under ...*subject.Subject) {
	collector.Seldom()
	for _, one := range under {
		child.AttachToCommand(one)
	}
	if child.Active() {
		os.Exit(0)
	}
	if len(under) == 1 && under[0] != nil && subprocess.Wanted() {
		subprocess.Serve(under[0])
	}
	mutant.ServeUnmutated()
	ctx, stop := signal.NotifyContext(context.Background(), console.StopSignals()...)
	// After the first Ctrl-C what was found so far is printed; a later one ends the program at once.
	context.AfterFunc(ctx, func() { time.AfterFunc(repeatedSignal, stop) })
	ctx = abandon.After(ctx, abandon.Grace)
	s, err := console.Open(under)
	if err != nil {
		s.Sayf("raftsim: %v\n", err)
		os.Exit(console.ExitUsage)
	}
	gotrace.Serve(builtin.AsDefault(s.RunOptions()))
	s.Extension, s.ResultDir = ext, recall.Dir()
	if ext.Serve != nil {
		if code, served := ext.Serve(ctx, s); served {
			os.Exit(code)
		}
	}
	s.IsProcess, s.Activity = true, new(activity.Meter)
	os.Exit(Execute(ctx, os.Args[1:], s))
}
