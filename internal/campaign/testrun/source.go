package testrun

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"raftsim/internal/campaign/rebuild"
	"raftsim/internal/campaign/shrink"
	"raftsim/internal/explain"
	"raftsim/internal/explain/gotrace"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/util/goprobe"
	"raftsim/scenarios"
)

// logSourceLines logs the source lines of an in-process subject's failure. For those it builds the running test with
// probes and starts it. In that process, the test ends here.
func logSourceLines(t *testing.T, f scenarios.File, failed *scenarios.Result, o scenarios.Options) {
	t.Helper()
	if failed.Fatal || !rebuild.Applies(o.Subject) || !rebuild.Automatic() {
		return
	}
	again := f.Again(failed, o)
	if gotrace.Wanted() {
		serveTrace(t, again)
		return
	}
	if !again.Violated() {
		return
	}
	target := rebuild.Self(o.Subject)
	target.Args = []string{"-test.run=" + subtestPattern(t.Name())}
	test, _, _ := strings.Cut(t.Name(), "/"+seedPrefix)
	if named, _, err := selectedSeeds(runPatterns(), test); err == nil && named != nil {
		target.Args[0] += fmt.Sprint("/", seedPrefix, named[0].First)
	}
	flag.Visit(func(f *flag.Flag) {
		if !strings.HasPrefix(f.Name, "test.") || f.Name == "test.short" {
			target.Args = append(target.Args, "-"+f.Name+"="+f.Value.String())
		}
	})
	if o.Subject == nil && o.Script == nil && o.Start == nil && o.Boot == nil && InRaftsim() {
		target = rebuild.BuiltIn("", nil)
	}
	ctx := t.Context()
	if deadline, ok := t.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, deadline.Add(-minReserve))
		defer cancel()
	}
	if !rebuild.Worthwhile(failed) && !target.Edited(ctx) {
		return
	}
	explain.SetNeeds(again.Replay, shrink.FindNeeds(f, failed, o))
	x := explain.Account(again.Replay)
	if narrative.BlamesScenario(&x.Diagnosis) {
		return
	}
	explain.UseProbes(again.Replay, func(q gotrace.Request) (*goprobe.Program, *gotrace.Trace, error) {
		return target.Trace(ctx, q)
	})
	if testing.Verbose() { // otherwise go test prints nothing until the build has ended
		t.Logf("compiling with probes for source lines; %s=off skips this", rebuild.Variable)
	}
	t.Log(again.Where(&x).Text(false))
}

// serveTrace ends the tests if this process was started to trace the run. Their cleanups still run.
func serveTrace(t *testing.T, again *scenarios.Replay) {
	served, err := explain.ServeTrace(again.Replay)
	if served {
		err = errors.Join(err, flag.Set("test.failfast", "true"))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err) // the parent process reports only this stream
	}
	if served || err != nil {
		t.FailNow()
	}
}
