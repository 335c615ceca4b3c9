package provoke

import (
	"cmp"
	"time"

	"raftsim/checker"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/raft"
	"raftsim/raft/kv"
)

// This file has the controls. A situation ends in an answer of the subject, and a correct answer shows something only
// if the wrong one would have failed the run. So a control gives the wrong answer to a copy of the run's checker, in
// the state that it had then. The subject never sees it.

// control returns the reason why a wrong answer in a situation would go unnoticed, or "" if a check fires. e is the
// event that completes the situation, or nil if no single message does.
type control func(d *tester, e *event) (blind string)

// armed is the control for a wrong answer that is a silence, or the length of one. The test has a deadline for it.
func armed(kind *failure.Kind) control {
	return func(d *tester, _ *event) string { return d.suppresses(kind, failure.FromOutcome) }
}

// byTest is the control for a check that the rule's test makes. notices gives that check a wrong answer.
func byTest(kind *failure.Kind, notices func(*tester, *event) bool) control {
	return func(d *tester, e *event) string {
		blind := d.suppresses(kind, failure.FromOutcome)
		if blind == "" && !notices(d, e) {
			return overlooks(kind.Check)
		}
		return blind
	}
}

// tested is like [byTest], for a wrong answer that only the test can build. The situation counts through [tester.sawTested].
func tested(kind *failure.Kind) control {
	return byTest(kind, func(d *tester, _ *event) bool { return d.noticed })
}

func overlooks(name string) string { return "the check " + name + " would not notice a wrong answer" }

// either is the control for a wrong answer that two checks can detect.
func either(first, second control) control {
	return func(d *tester, e *event) string {
		blind := first(d, e)
		if blind == "" || second(d, e) == "" {
			return ""
		}
		return blind
	}
}

// onWire is the control for a wrong message that violates an invariant. Nodes that report their state take the usual
// wrong step for that invariant.
func onWire(invariant string, wrong func(*forgery, *event)) control {
	return onWireOrState(invariant, wrong, usualMisstep(invariant))
}

// onWireOrState is the control for a wrong answer that shows as a message, or as a step in a node's reported state.
// Roles alone, as a server logs them, do not replace the wire.
func onWireOrState(invariant string, wrong func(*forgery, *event), step misstep) control {
	return func(d *tester, e *event) string {
		caps := d.Watch().Capabilities()
		decoded := d.Trace().recording != nil && caps.HasAny(capability.Wire)
		blind := "the check " + invariant + " is off"
		if d.Watch().ChecksState(invariant) && (!decoded || caps.Has(capability.Logs)) {
			blind = tryMisstep(d, invariant, step)
		}
		if blind != "" && decoded {
			blind = tryMessage(d, invariant, wrong, e)
		}
		return blind
	}
}

func tryMessage(d *tester, invariant string, wrong func(*forgery, *event), e *event) (blind string) {
	f := &forgery{trace: d.Trace()}
	wrong(f, e)
	blind = overlooks(invariant)
	// The present state decides, because the wrong message itself may have hidden the voters.
	counts := d.Trace().recording.QuorumsChecked()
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
func earlyAnswer(d *tester, e *event) string {
	if !d.findsWrites() || d.AnsweredEarly() {
		return "writes are not followed in the entries"
	}
	return onWire("committed-entries", (*forgery).answerEarly)(d, e)
}

// wrongRead is the control for a read at the leader that misses the latest acknowledged write.
func wrongRead(d *tester, _ *event) string {
	if d.Clients() == nil || !d.checksReads() {
		return "the client cannot read the leader's state"
	}
	if !rejectsLostWrite(d.Clients().History().Operations(), d.World().Now()) {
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

// staleRead is the control for the latest [driver.readContested].
func staleRead(d *tester, e *event) string {
	if d.ReadUnchecked() {
		return "only a leader's reads are declared to be fresh, and that node was not seen to lead"
	}
	return wrongRead(d, e)
}

// lostOwnCopy is the control for a successor that lacks an entry whose commit the leader has announced in an event.
var lostOwnCopy = onWire("leader-completeness", func(f *forgery, announced *event) {
	if announced == nil {
		return
	}
	f.after(announced)
	f.pass(wire.Message{
		Kind: wire.Vote, From: announced.From, To: announced.To, Has: f.checker.Dialect.Fields[wire.Vote],
		Term: announced.Term + 1, Index: announced.Commit - 1,
	})
	f.announce(announced.From, announced.Term+1, 0)
})

// checkMembers runs [checkFollowers], and keeps the evidence for its control.
func checkMembers(d *tester, leader raft.NodeID) (complete bool) {
	complete, d.minorityWrite = checkFollowers(d.driver, leader)
	return complete
}

// wrongMembers is the control for [checkMembers]. An ignored member and an ignored majority are silences.
func wrongMembers(d *tester, e *event) string {
	minority := byTest(wrongQuorum, func(d *tester, _ *event) bool { return d.minorityWrite.noticesCommit() })
	return cmp.Or(armed(memberIgnored)(d, e), armed(majorityIgnored)(d, e), minority(d, e))
}
