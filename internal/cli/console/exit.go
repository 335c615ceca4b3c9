package console

import (
	"errors"
	"os"
	"os/signal"
	"syscall"

	"raftsim/scenarios"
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

// CodeFor says which exit code a sweep of runs ends with: the worst of what was found.
func CodeFor(n map[scenarios.Verdict]uint64) Exit {
	total := uint64(0)
	for _, k := range n {
		total += k
	}
	switch {
	case n[scenarios.Violation] > 0:
		return ExitViolation
	case n[scenarios.Error] > 0:
		return ExitUsage
	case n[scenarios.Inconclusive] > 0:
		return ExitInconclusive
	case total == 0:
		return ExitNothingRan
	}
	return ExitPass
}

// LeaveSignals gives Ctrl-C back its usual meaning, for a command that has nothing to show halfway.
func LeaveSignals() { signal.Reset(os.Interrupt, syscall.SIGTERM) }
