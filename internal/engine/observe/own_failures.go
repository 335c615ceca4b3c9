package observe

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/internal/wire/check"
	"raftsim/raft/raftdef"
)

// This file keeps the failures of raftsim and of decoders from being reported as the subject's.

// asError returns the error that a violation really is, or else the finding itself.
func (w *Watch) asError(f Finding) Finding {
	own := Finding{Kind: Faulty, Event: f.Event, At: f.At, Stack: f.Stack}
	switch {
	case f.Kind != Violated || f.Warning:
		return f
	case failure.Lookup(f.Property, f.Code) == failure.Panic &&
		(w.Subject.Capabilities().Has(capability.Sandboxed) || raisedByTestbed(f.Stack)):
		// A sandboxed program has a process of its own, so it cannot panic in this one.
		own.Detail = fmt.Sprintf("the testbed panicked in an event of %v, which is a bug in raftsim: %s",
			f.Fields.Node, f.Fields.Reason)
	case w.wire != nil && w.wire.refutation(&f) != "":
		own.Detail = fmt.Sprintf("%s, so a Raft message may be missing and this is not certain: %s: %s; "+
			"decode that message, or return [] if it is not Raft's", w.wire.refutation(&f), f.Property, f.Detail)
	default:
		return f
	}
	return own
}

// refutation describes undecoded traffic that could refute a violation, or returns "". A majority consists of replies
// to the accused node, so no other node's traffic can complete one.
func (ww *wireWatch) refutation(f *Finding) string {
	availability := []string{script.Progress, script.LeaderPresent, script.CountsHold, script.TimingHolds}
	switch onWire := f.Origin == failure.FromWire; {
	case onWire && check.NeedsVoters(f.Property, f.Code):
		return ww.skipped[f.Fields.Node]
	case onWire && check.NeedsLogs(f.Property, f.Code), !onWire && slices.Contains(availability, f.Property):
		return ww.skipped[raftdef.None]
	}
	return ""
}

// Skipped implements [wire.SkipObserver].
func (ww *wireWatch) Skipped(from, to raftdef.NodeID, clause string) {
	if ww.skipped == nil {
		ww.skipped = map[raftdef.NodeID]string{}
	}
	for _, id := range []raftdef.NodeID{raftdef.None, from, to} {
		if ww.skipped[id] == "" {
			ww.skipped[id] = fmt.Sprintf("at %v, %s", ww.w.world.Now().Round(time.Millisecond), clause)
		}
	}
}

var (
	// helperFrame matches the standard packages that panic on behalf of their callers.
	helperFrame  = regexp.MustCompile(`^(panic\(|internal/|(runtime|bytes|iter|maps|reflect|slices|sort|strings)\.)`)
	testbedFrame = regexp.MustCompile(`^raftsim/(checker|internal/(engine|explain|failure|hosts|linux|wire))[./]`)
)

// raisedByTestbed reports whether a panic comes from raftsim's checks or hosts. They also run inside a node's calls,
// such as Send, so the running node does not show whose panic it is.
func raisedByTestbed(stack string) bool {
	_, frames, _ := strings.Cut(stack, "\npanic(")
	lines := strings.Split(frames, "\n")
	for i := 2; i+1 < len(lines); i += 2 {
		if function, file := lines[i], lines[i+1]; !helperFrame.MatchString(function) {
			return testbedFrame.MatchString(function) && !strings.Contains(file, "_test.go:")
		}
	}
	return false
}
