package provoke

import (
	"time"

	"raftsim/checker"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/internal/wire/check"
	"raftsim/raft/kv"
)

// This file has the controls. A situation ends in an answer of the subject, and a correct answer shows something only
// if the wrong one would have failed the run. So a control gives the wrong answer to a copy of the run's checker, in
// the state that it had then. The subject never sees it.

// control returns the reason why a wrong answer in a situation would go unnoticed, or "" if a check fires. e is the
// event that completes the situation, or nil if no single message does.
type control func(d *driver, e *event) (blind string)

// armed is the control for a wrong answer that is a silence, or the length of one. The test has a deadline for it.
func armed(kind *failure.Kind) control {
	return func(d *driver, _ *event) string { return d.suppresses(kind, failure.FromOutcome) }
}

// byTest is the control for a check that the rule's test makes. notices gives that check a wrong answer.
func byTest(kind *failure.Kind, notices func(*driver, *event) bool) control {
	return func(d *driver, e *event) string {
		blind := d.suppresses(kind, failure.FromOutcome)
		if blind == "" && !notices(d, e) {
			return overlooks(kind.Check)
		}
		return blind
	}
}

// tested is like [byTest], for a wrong answer that only the test can build. The situation counts through [sawTested].
func tested(kind *failure.Kind) control {
	return byTest(kind, func(d *driver, _ *event) bool { return d.noticed })
}

func overlooks(name string) string { return "the check " + name + " would not notice a wrong answer" }

// either is the control for a wrong answer that two checks can detect.
func either(first, second control) control {
	return func(d *driver, e *event) string {
		blind := first(d, e)
		if blind == "" || second(d, e) == "" {
			return ""
		}
		return blind
	}
}

// suppresses returns the reason why the run would not report a failure, or "".
func (d *driver) suppresses(kind *failure.Kind, origin failure.Origin) string {
	if !d.watch.Enabled(kind.Check) {
		return "the check " + kind.Check + " is off"
	}
	if earlier := d.DisabledBy(kind, origin); earlier != "" {
		return earlier + " failed first and disabled the check " + kind.Check
	}
	return ""
}

// onWire is the control for a wrong message that violates an invariant. Nodes that report their state take the usual
// wrong step for that invariant.
func onWire(invariant string, wrong func(*forgery, *event)) control {
	return onWireOrState(invariant, wrong, usualMisstep(invariant))
}

// onWireOrState is the control for a wrong answer that shows as a message, or as a step in a node's reported state.
// Roles alone, as a server logs them, do not replace the wire.
func onWireOrState(invariant string, wrong func(*forgery, *event), step misstep) control {
	return func(d *driver, e *event) string {
		caps := d.watch.Capabilities()
		decoded := d.trace.recording != nil && caps.HasAny(capability.Wire)
		blind := "the check " + invariant + " is off"
		if d.watch.ChecksState(invariant) && (!decoded || caps.Has(capability.Logs)) {
			blind = tryMisstep(d, invariant, step)
		}
		if blind != "" && decoded {
			blind = tryMessage(d, invariant, wrong, e)
		}
		return blind
	}
}

func tryMessage(d *driver, invariant string, wrong func(*forgery, *event), e *event) (blind string) {
	f := &forgery{trace: d.trace}
	wrong(f, e)
	blind = overlooks(invariant)
	// The present state decides, because the wrong message itself may have hidden the voters.
	counts := d.trace.recording.QuorumsChecked()
	if !counts {
		blind += " (the messages do not show the voters)"
	}
	for _, kind := range f.fired {
		if kind.Check == invariant && blind != "" && (counts || !check.NeedsVoters(kind.Check, kind.Code)) {
			blind = d.suppresses(kind, failure.FromWire)
		}
	}
	return blind
}

// The controls that several rules share.
var (
	secondVote      = onWireOrState("durable-promises", (*forgery).grant, voteTwice)
	unelectedLeader = onWire("election-safety", (*forgery).lead)
	earlyCommit     = onWire("committed-entries", (*forgery).commitAll)
	lostEntry       = onWire("durable-promises", (*forgery).loseEntry)
	lostTerm        = onWireOrState("durable-promises", (*forgery).loseTerm, leaveTerm)
	lostWrite       = either(wrongRead, earlyAnswer)
)

// earlyAnswer is the control for an acknowledged write whose entry is not committed.
func earlyAnswer(d *driver, e *event) string {
	if !d.findsWrites() || d.AnsweredEarly() {
		return "writes are not followed in the entries"
	}
	return onWire("committed-entries", (*forgery).answerEarly)(d, e)
}

// wrongRead is the control for a read at the leader that misses the latest acknowledged write.
func wrongRead(d *driver, _ *event) string {
	if d.clients == nil || !d.checksReads() {
		return "the client cannot read the leader's state"
	}
	if !rejectsLostWrite(d.clients.History().Operations(), d.world.Now()) {
		return "the history would be linearizable even if a read missed the latest write"
	}
	return d.suppresses(&failure.Kind{Check: script.Linearizability}, failure.FromOutcome)
}

// rejectsLostWrite reports whether a history stops being linearizable with a read, after now, that finds the key of
// the latest acknowledged put empty.
func rejectsLostWrite(operations []checker.Operation, now time.Duration) bool {
	read := &kv.Request{Op: kv.Get}
	for _, o := range operations {
		if o.Op == kv.Put && !o.Unknown {
			read.Key = o.Key
		}
	}
	var h checker.History
	for _, o := range operations {
		if o.Key != read.Key || o.Op != kv.Put && o.Op != kv.Delete { // no other operation can empty the key
			continue
		}
		handle := h.Call(o.Client, &kv.Request{Op: o.Op, Key: o.Key, Value: o.Value}, o.Call)
		if !o.Unknown {
			h.Return(handle, o.Result, o.Return)
		}
	}
	h.Return(h.Call(0, read, now+1), kv.Result{}, now+1)
	return checker.Linearizable(&h, 0).Verdict == checker.VerdictNotLinearizable
}
