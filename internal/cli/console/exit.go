package console

import (
	"errors"
	"os"
	"os/signal"
	"syscall"

	"raftsim/internal/model/obligation"
)

// Exit codes.
const (
	ExitPass         = 0
	ExitViolation    = 1
	ExitUsage        = 2 // a wrong command line, a bad scenario, or a fault of the testbed itself
	ExitInconclusive = 3
	ExitNothingRan   = 4
	ExitUnfinished   = 5 // raftsim fuzz or merge: nothing failed, and there is more to play
)

// Exit ends the program with a code and without another word: what was to be said has been said.
type Exit int

func (Exit) Error() string { return "" }

// End is how a command ends with a code, nil for a pass.
func End(code Exit) error {
	if code == ExitPass {
		return nil
	}
	return code
}

// CodeOf says which exit code an error of a command stands for.
func CodeOf(err error) int {
	var e Exit
	switch {
	case err == nil:
		return ExitPass
	case errors.As(err, &e):
		return int(e)
	}
	return ExitUsage
}

// ExitOf returns the exit code of a decision. Every command that runs or checks something ends with it.
func ExitOf(d obligation.Decision) Exit { return Exit(d.Outcome.ExitCode()) }

// LeaveSignals gives Ctrl-C back its usual meaning, for a command that has nothing to show halfway.
func LeaveSignals() { signal.Reset(StopSignals()...) }

// StopSignals returns the signals at which a command reports its results so far and exits.
func StopSignals() []os.Signal {
	if signal.Ignored(syscall.SIGHUP) { // a handler would undo nohup
		return []os.Signal{os.Interrupt, syscall.SIGTERM}
	}
	return []os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP}
}
