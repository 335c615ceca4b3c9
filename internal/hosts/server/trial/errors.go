package trial

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/hosts/native"
	"raftsim/internal/hosts/server"
	"raftsim/internal/linux/kernel"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// maxStartupLog bounds the lines that are kept from the beginning of the log, and again from its end.
const maxStartupLog = 20_000

// Error is the failure of a trial.
type Error struct {
	error
	log string
	// MissesPeer is set if a host looked for another one at localhost.
	MissesPeer bool
	// RejectsValues is set if the client's values may be the cause.
	RejectsValues bool
	// Separation is set if the nodes have not formed one cluster.
	Separation *server.Separation
	// cause is set if the server has not been seen to work.
	cause error
}

func (e *Error) Unwrap() error { return e.error }

// Log returns the output of all nodes, merged in virtual time.
func (e *Error) Log() string { return e.log }

// WithMessage returns a copy that wraps another error.
func (e *Error) WithMessage(err error) *Error {
	c := *e
	c.error = err
	return &c
}

// errorf returns an error that carries the log of the trial.
func (d *Trial) errorf(format string, args ...any) error {
	return d.withLog(fmt.Errorf(format, args...))
}

func (d *Trial) withLog(err error) *Error {
	return &Error{
		error: err, log: d.log.String(), MissesPeer: d.cluster.MissesPeerAtLocalhost(), Separation: d.separation(),
	}
}

// Broken returns the error for a server that does not work as its file describes. One that spins may work on a real
// machine.
func (d *Trial) Broken(cause error) error {
	verdict := "does not work without faults"
	if errors.Is(cause, kernel.ErrSpins) {
		verdict = "cannot be simulated"
	}
	err := d.withLog(fmt.Errorf("%s %s: %w", d.file.Name.Text, verdict, cause))
	err.cause = cause
	return err
}

// Disproof returns one line on why a trial of raftsim's own guess has failed. It does not blame the server.
func Disproof(err error) string {
	if failed, ok := errors.AsType[*Error](err); ok && failed.cause != nil {
		err = failed.cause
	}
	line, _, _ := strings.Cut(err.Error(), "\n")
	return line
}

// Interrupted returns the error for a trial whose context has been canceled.
func (d *Trial) Interrupted() error {
	return d.errorf("the start-up check of %s was interrupted at t=%v, while %s: %w%s", d.file.Name.Text,
		d.world.Now().Round(time.Millisecond), d.phase, context.Cause(d.ctx), d.obstacles())
}

// giveUp returns the error for a cluster that has not started to work, for a reason that concerns one node.
func (d *Trial) giveUp(n *server.Node, problem error) error {
	now := d.world.Now().Round(10 * time.Millisecond)
	cause := n.Machine.Explain(fmt.Errorf("%s: after %v, %w", n.Spec.Name, now, problem))
	obstacles, output := d.obstacles(), outputOf(n)
	unclassified := d.decoder.Unclassified()
	if unclassified != nil && d.undecoded() == nil { // a step that seems to be missing may be among them
		obstacles = "\n" + strings.Join(unclassified, "\n") + obstacles
	} else if step := d.consensus.missingStep(); step != "" && d.decoder.Trouble() == "" {
		obstacles = "\n" + step + obstacles
	} else if why := d.undecoded(); why != nil && d.decoder != nil && d.leavesUnanswered() {
		obstacles = fmt.Sprintf("\nno Raft message was decoded (%v), so raftsim cannot tell a deadlock from a wrong "+
			"address or request%s", why, obstacles)
	}
	cause = fmt.Errorf("%w%s%s%s", cause, obstacles, d.watchdog.locateLoop(), output)
	// Without a client, only messages can show that the cluster works.
	silence := errors.Is(problem, errNothingToCheck) || errors.Is(problem, errNoLeader)
	if silence && (unclassified != nil || d.undecoded() != nil && (d.decoder == nil || d.decoder.Connected())) {
		err := d.withLog(fmt.Errorf("cannot tell whether %s works: %w", d.file.Name.Text, cause))
		err.cause = cause
		return err
	}
	return d.Broken(cause)
}

// Fail returns an error with the obstacles of all hosts, and the last output of a node unless that is nil.
func (d *Trial) Fail(cause error, n *server.Node) error {
	output := outputOf(n)
	return d.errorf("%w%s%s%s", cause, d.obstacles(), d.watchdog.locateLoop(), output)
}

// obstacles names what the hosts have tried in vain, and what they keep repeating.
func (d *Trial) obstacles() string { return d.cluster.Obstacles() + d.watchdog.repetitions() }

// earlyHint returns "" once the cluster has shown a sign of working.
func (d *Trial) earlyHint() string {
	if d.stopwatch.leader != raftdef.None || d.servedAt > 0 {
		return ""
	}
	return d.cluster.EarlyHint()
}

// Failure returns the reason why the trial cannot go on.
func (d *Trial) Failure() error {
	f := d.world.Failure()
	switch {
	case f != nil:
		output, cause := ExplainFailure(f)
		return d.Broken(fmt.Errorf("%w%s%s", cause, cmp.Or(d.blameCrash(f), d.obstacles()), output))
	case d.symptoms.loop != nil:
		return d.Broken(d.symptoms.loop)
	case d.watchdog.stuck:
		return d.giveUp(d.watchdog.busiestNode(), d.watchdog.problem())
	}
	return d.Interrupted()
}

// blameCrash returns a line that attributes a crash to the server's code, or "". Until a leader has reached the other
// nodes, a wrong address or argument is as likely.
func (d *Trial) blameCrash(f *sim.Failure) string {
	exit, ok := errors.AsType[*native.ExitError](f.Err)
	crashed := ok && f.Kind != sim.FailureTestbed && f.Node != raftdef.None && (exit.Panicked() || exit.Accidental())
	if !crashed || !d.stopwatch.followed(0) {
		return ""
	}
	return "\nthe cluster had formed and no fault was injected, so look for a bug in the server, where it crashed"
}

// ExplainFailure returns the last output of the host at which a simulation has stopped, and the reason.
func ExplainFailure(f *sim.Failure) (output string, cause error) {
	cause, output = cmp.Or(f.Err, error(f)), f.Stack
	if crash, ok := f.Err.(interface{ Stack() string }); ok {
		cause, output = fmt.Errorf("%v: %w", f.Node, f.Err), crash.Stack()
	}
	if f.Node == raftdef.None {
		return lastOutput("the service", output), cause
	}
	return lastOutput(f.Node.String(), output), cause
}

func outputOf(n *server.Node) string {
	if n == nil {
		return ""
	}
	return lastOutput(n.Spec.Name, n.Machine.Output())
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

// Unformed returns the error for nodes that run, but are not one cluster.
func (u *Trial) Unformed() error {
	text, suspect := u.cluster.Unformed()
	if lines := u.decoder.Unclassified(); lines != nil {
		text = "by the decoded messages, " + text + "\n" + strings.Join(lines, "\n")
	}
	err := u.withLog(fmt.Errorf("the nodes of %s have not formed one cluster after %v: %s%s%s", u.file.Name.Text,
		u.world.Now().Round(time.Second), text, u.obstacles(), outputOf(suspect)))
	err.cause = errors.New(text)
	return err
}
