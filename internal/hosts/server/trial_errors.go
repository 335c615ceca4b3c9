package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/hosts/native"
	"raftsim/raft"
	"raftsim/sim"
)

// maxStartupLog bounds the lines that are kept from the beginning of the log, and again from its end.
const maxStartupLog = 20_000

// startupError is the failure of a trial.
type startupError struct {
	error
	log string
	// missesPeer is set if a host looked for another one at localhost.
	missesPeer bool
	// separation is set if the nodes have not formed one cluster.
	separation *separation
	// cause is set if the error blames the server.
	cause error
}

func (e *startupError) Unwrap() error { return e.error }

// Log returns the output of all nodes, merged in virtual time.
func (e *startupError) Log() string { return e.log }

// errorf returns an error that carries the log of the trial.
func (d *trial) errorf(format string, args ...any) error {
	return d.withLog(fmt.Errorf(format, args...))
}

func (d *trial) withLog(err error) *startupError {
	return &startupError{
		error: err, log: d.log.String(), missesPeer: d.hosts().missesPeerAtLocalhost(), separation: d.separation(),
	}
}

// broken returns the error for a server that does not work as its file describes.
func (d *trial) broken(cause error) error {
	err := d.withLog(fmt.Errorf("%s does not work without faults: %w", d.file.Name.Text, cause))
	err.cause = cause
	return err
}

// disproof returns one line on why a trial of raftsim's own guess has failed. It does not blame the server.
func disproof(err error) string {
	if failed, ok := errors.AsType[*startupError](err); ok && failed.cause != nil {
		err = failed.cause
	}
	line, _, _ := strings.Cut(err.Error(), "\n")
	return line
}

func (d *trial) interrupted() error {
	return d.errorf("the start-up check of %s was interrupted at t=%v, while %s: %w%s", d.file.Name.Text,
		d.world.Now().Round(time.Millisecond), d.phase, context.Cause(d.ctx), d.obstacles())
}

// giveUp returns the error for a cluster that has not started to work, for a reason that concerns one node.
func (d *trial) giveUp(n *node, problem error) error {
	now := d.world.Now().Round(10 * time.Millisecond)
	cause := n.machine.Explain(fmt.Errorf("%s: after %v, %w", n.main.spec.Name, now, problem))
	obstacles, output := d.obstacles(), lastOutput(n.main.spec.Name, n.machine.Output())
	if step := d.consensus.missingStep(); step != "" && d.decoder.Trouble() == "" {
		obstacles = "\n" + step + obstacles
	}
	return d.broken(fmt.Errorf("%w%s%s%s", cause, obstacles, d.watchdog.locateLoop(), output))
}

// failure returns the reason why the trial cannot go on.
func (d *trial) failure() error {
	f := d.world.Failure()
	switch {
	case f != nil:
		output, cause := explainFailure(f)
		return d.broken(fmt.Errorf("%w%s%s", cause, cmp.Or(d.blameCrash(f), d.obstacles()), output))
	case d.watchdog.stuck:
		return d.giveUp(d.watchdog.busiestNode(), errStuck)
	}
	return d.interrupted()
}

// blameCrash returns a line that attributes a crash to the server's code, or "". Until a leader has reached the other
// nodes, a wrong address or argument is as likely.
func (d *trial) blameCrash(f *sim.Failure) string {
	exit, ok := errors.AsType[*native.ExitError](f.Err)
	crashed := ok && f.Kind != sim.FailureTestbed && f.Node != raft.None && (exit.Panicked() || exit.Accidental())
	if !crashed || !d.stopwatch.followed(0) {
		return ""
	}
	return "\nthe cluster had formed and no fault was injected, so look for a bug in the server, where it crashed"
}

// explainFailure returns the last output of the host at which a simulation has stopped, and the reason.
func explainFailure(f *sim.Failure) (output string, cause error) {
	cause, output = cmp.Or(f.Err, error(f)), f.Stack
	if crash, ok := f.Err.(interface{ Stack() string }); ok {
		cause, output = fmt.Errorf("%v: %w", f.Node, f.Err), crash.Stack()
	}
	if f.Node == raft.None {
		return lastOutput("the service", output), cause
	}
	return lastOutput(f.Node.String(), output), cause
}

// lastOutput formats a host's output for the end of an error.
func lastOutput(source, output string) string {
	if output == "" {
		return ""
	}
	lines := slices.Compact(strings.Split(output, "\n"))
	return fmt.Sprintf("\nlast output of %s:\n    %s", source, strings.Join(lines, "\n    "))
}

// startupLog keeps the beginning and the end of the nodes' output.
type startupLog struct {
	lines   []string
	omitted int
}

func (l *startupLog) add(at time.Duration, line string) {
	if len(l.lines) == 3*maxStartupLog {
		l.lines = slices.Delete(l.lines, maxStartupLog, 2*maxStartupLog)
		l.omitted += maxStartupLog
	}
	l.lines = append(l.lines, fmt.Sprintf("%12v  %.1000s\n", at.Truncate(time.Microsecond), line))
}

func (l *startupLog) String() string {
	lines := l.lines
	if l.omitted > 0 {
		lines = slices.Insert(slices.Clone(lines), maxStartupLog, fmt.Sprintf("(%d lines omitted)\n", l.omitted))
	}
	return strings.Join(lines, "")
}
