package serverfile

import (
	"errors"
	"slices"
	"strings"
)

// Restart says after which exits a program is started again.
type Restart struct {
	Always, OnFailure bool
	// Limit is the most restarts per boot, or 0 for no limit.
	Limit int
}

// Applies reports whether a program that has exited with the code, after the given number of restarts, starts again. A
// nil policy never applies.
func (r *Restart) Applies(code, restarts int) bool {
	return r != nil && (r.Always || r.OnFailure && code != 0) && (r.Limit == 0 || restarts < r.Limit)
}

func parseRestart(text string) (Restart, error) {
	switch policy, limit, limited := strings.Cut(text, ":"); {
	case text == "no":
		return Restart{}, nil
	case text == "always" || text == "unless-stopped":
		return Restart{Always: true}, nil
	case policy == "on-failure" && (!limited || number(limit) > 0):
		return Restart{OnFailure: true, Limit: number(limit)}, nil
	}
	return Restart{}, errors.New("expected no, always, unless-stopped, on-failure or on-failure:N")
}

// Signal is the number of a signal on Linux.
type Signal int

const sigterm, maxSignal = 15, 64

// signalNames lists the standard signals of Linux on amd64 and arm64, from 1 on.
const signalNames = "HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP " +
	"TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS"

// ParseSignal reads a signal's number, or its name with or without SIG.
func ParseSignal(text string) (Signal, error) {
	name := strings.TrimPrefix(strings.ToUpper(text), "SIG")
	if i := slices.Index(strings.Fields(signalNames), name); i >= 0 {
		return Signal(i + 1), nil
	}
	if n := number(text); n >= 1 && n <= maxSignal {
		return Signal(n), nil
	}
	return 0, errors.New("expected a signal such as SIGINT, or its number")
}
