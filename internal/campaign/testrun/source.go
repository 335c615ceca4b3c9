package testrun

import (
	"context"
	"flag"
	"strings"
	"testing"

	"raftsim/internal/campaign/rebuild"
	"raftsim/internal/explain"
	"raftsim/internal/explain/gotrace"
	"raftsim/internal/util/goprobe"
	"raftsim/scenarios"
)

// logSourceLines logs the source lines of an in-process subject's failure. For those it builds the running test with
// probes and starts it, and that process ends here.
func logSourceLines(t *testing.T, f scenarios.File, failed *scenarios.Result, o scenarios.Options) {
	t.Helper()
	if failed.Fatal || !rebuild.Applies(o.Subject) || !rebuild.Worthwhile(failed) {
		return
	}
	again := f.Again(failed, o)
	explain.ServeTrace(again.Replay)
	if gotrace.Wanted() || !again.Violated() {
		return
	}
	target := rebuild.Self(o.Subject)
	target.Args = []string{"-test.run=" + subtestPattern(t.Name())}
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
	explain.UseProbes(again.Replay, func(q gotrace.Request) (*goprobe.Program, *gotrace.Trace, error) {
		return target.Trace(ctx, q)
	})
	if testing.Verbose() { // otherwise go test prints nothing until the build has ended
		t.Logf("compiling with probes for source lines; %s=off skips this", rebuild.Variable)
	}
	t.Log(again.Where(new(again.Explain())).Text(false))
}
