package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"

	"raftsim/internal/cli/console"
	"raftsim/internal/explain/gotrace"
	"raftsim/scenarios"
	"raftsim/sim"
)

// checkDebug checks --debug and the flags that go with it.
func (f *replayFlags) checkDebug(s console.Streams) error {
	switch {
	case !f.debug:
		return nil
	case !inProcess(s):
		return errors.New("--debug needs Go code that runs in this program; for a native program, use --core")
	case f.at.Given:
		return errors.New("--debug stops at an event; use --event instead of --at")
	case f.step || f.json || f.trace || f.log.wanted() || f.source.whole || f.odds.Given || f.history.Given ||
		f.picture.Given || f.report.Wanted() || f.data.Given || f.calls.Given:
		return errors.New("--debug is interactive and cannot be combined with other output flags")
	}
	return nil
}

// debugRequest describes a run up to the event of --event, or else of its failure. It also returns that event's text.
func (f *replayFlags) debugRequest(file scenarios.File, seed uint64) (q gotrace.Request, text string, err error) {
	o := f.options
	r := file.Run(seed, o)
	if o.Continue != nil && !r.Fatal { // a request selects its failure instead
		o.Failure, o.Continue = cmp.Or(o.Failure, r.Selector), nil
		r = file.Run(seed, o)
	}
	q = gotrace.NewRequest(file.For(o.Subject, seed), &r, &o, cmp.Or(f.event.Value, r.Event))
	switch {
	case r.Verdict == scenarios.Error:
		return q, "", errors.New(r.Line())
	case q.Until == 0:
		return q, "", errors.New("the run has no failing event; select one with --event")
	case r.Fatal: // the run hangs or exits, so only the debugger can repeat it
		q.Fingerprint = 0
		return q, fmt.Sprintf("#%d", q.Until), nil
	case q.Until > r.Events:
		return q, "", fmt.Errorf("the run ends after event %d", r.Events)
	}
	var last sim.EventID
	o.Elsewhere, o.StopAtEvent = nil, q.Until
	o.Trace = func(e *sim.Event) {
		if runsNode(e.Kind) && uint64(e.ID) <= q.Until {
			last, text = e.ID, e.String()
		}
	}
	file.Run(seed, o)
	if uint64(last) != q.Until {
		return q, "", fmt.Errorf("no node runs in event %d; the last that runs one is --event %d", q.Until, last)
	}
	return q, text, nil
}

// runsNode reports whether an event of a kind calls a node's code.
func runsNode(kind sim.EventKind) bool {
	switch kind {
	case sim.EventBoot, sim.EventMessage, sim.EventTimer, sim.EventSync, sim.EventRequest, sim.EventTimeouts,
		sim.EventTransfer, sim.EventReconfigure, sim.EventCompact:
		return true
	}
	return false
}

// runDelve implements --debug.
func (f *replayFlags) runDelve(ctx context.Context, s console.Streams, file scenarios.File, seed uint64) (err error) {
	q, event, err := f.debugRequest(file, seed)
	if err != nil {
		return err
	}
	target, err := targetOf(s, f.mutant.Argument())
	if err != nil {
		return err
	}
	work, err := os.MkdirTemp("", "raftsim-debug-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(work)) }()
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt) // Ctrl-C ends the build, but Delve handles it itself
	defer stop()
	done := s.Busy("compiling for the debugger")
	delve, err := target.Delve(ctx, work, q)
	done()
	if err != nil {
		return err
	}
	s.Printf("stopping at %s\n", event)
	delve.Stdin, delve.Stdout, delve.Stderr = s.In, s.Out, s.Err
	if err := delve.Run(); err != nil {
		return fmt.Errorf("dlv: %w", err)
	}
	return nil
}
