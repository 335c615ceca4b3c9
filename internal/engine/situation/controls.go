package situation

import (
	"cmp"
	"time"

	"raftsim/checker"
	"raftsim/internal/engine/probe"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

// This file has the controls. A situation ends in an answer of the subject, and a correct answer shows something only
// if the wrong one would have failed the run. So a control gives the wrong answer to a copy of the run's checker, in
// the state that it had then. The subject never sees it.

// control returns the reason why a wrong answer in a situation would go unnoticed, or "" if a check fires. e is the
// event that completes the situation, or nil if no single message does.
type control func(d *Tester, e *trace.Event) (blind string)

// Armed is the control for a wrong answer that is a silence, or the length of one. The test has a deadline for it.
func Armed(kind *failure.Kind) control {
	return func(d *Tester, _ *trace.Event) string { return d.Suppresses(kind, failure.FromOutcome) }
}

// ByTest is the control for a check that the rule's test makes. notices gives that check a wrong answer.
func ByTest(kind *failure.Kind, notices func(*Tester, *trace.Event) bool) control {
	return func(d *Tester, e *trace.Event) string {
		blind := d.Suppresses(kind, failure.FromOutcome)
		if blind == "" && !notices(d, e) {
			return overlooks(kind.Check)
		}
		return blind
	}
}

// Tested is like [ByTest], for a wrong answer that only the test can build. The situation counts through
// [Tester.SawTested].
func Tested(kind *failure.Kind) control {
	return ByTest(kind, func(d *Tester, _ *trace.Event) bool { return d.noticed })
}

func overlooks(name string) string { return "the check " + name + " would not notice a wrong answer" }

// Either is the control for a wrong answer that two checks can detect.
func Either(first, second control) control {
	return func(d *Tester, e *trace.Event) string {
		blind := first(d, e)
		if blind == "" || second(d, e) == "" {
			return ""
		}
		return blind
	}
}

// OnWire is the control for a wrong message that violates an invariant. Nodes that report their state take the usual
// wrong step for that invariant.
func OnWire(invariant string, wrong func(*Forgery, *trace.Event)) control {
	return onWireOrState(invariant, wrong, usualMisstep(invariant))
}

// onWireOrState is the control for a wrong answer that shows as a message, or as a step in a node's reported state.
// Roles alone, as a server logs them, do not replace the wire.
func onWireOrState(invariant string, wrong func(*Forgery, *trace.Event), step misstep) control {
	return func(d *Tester, e *trace.Event) string {
		caps := d.Watch().Capabilities()
		decoded := d.Trace().Recording != nil && caps.HasAny(capability.Wire)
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

func tryMessage(d *Tester, invariant string, wrong func(*Forgery, *trace.Event), e *trace.Event) (blind string) {
	f := &Forgery{trace: d.Trace()}
	wrong(f, e)
	blind = overlooks(invariant)
	// The present state decides, because the wrong message itself may have hidden the voters.
	counts := d.Trace().Recording.QuorumsChecked()
	if !counts {
		blind += " (the messages do not show the voters)"
	}
	for _, kind := range f.fired {
		if kind.Check == invariant && blind != "" && (counts || !check.NeedsVoters(kind.Check, kind.Code)) {
			blind = d.Suppresses(kind, failure.FromWire)
		}
	}
	return blind
}

// The controls that several rules share.
var (
	SecondVote      = onWireOrState("durable-promises", (*Forgery).grant, voteTwice)
	UnelectedLeader = OnWire("election-safety", (*Forgery).lead)
	EarlyCommit     = OnWire("committed-entries", (*Forgery).commitAll)
	LostEntry       = OnWire("durable-promises", (*Forgery).loseEntry)
	LostTerm        = onWireOrState("durable-promises", (*Forgery).loseTerm, leaveTerm)
	LostWrite       = Either(WrongRead, earlyAnswer)
)

// earlyAnswer is the control for an acknowledged write whose entry is not committed.
func earlyAnswer(d *Tester, e *trace.Event) string {
	if !d.FindsWrites() || d.AnsweredEarly() {
		return "writes are not followed in the entries"
	}
	return OnWire("committed-entries", (*Forgery).answerEarly)(d, e)
}

// WrongRead is the control for a read at the leader that misses the latest acknowledged write.
func WrongRead(d *Tester, _ *trace.Event) string {
	if d.Clients() == nil || !d.ChecksReads() {
		return "the client cannot read the leader's state"
	}
	if !rejectsLostWrite(d.Clients().History().Operations(), d.World().Now()) {
		return "the history would be linearizable even if a read missed the latest write"
	}
	return d.Suppresses(&failure.Kind{Check: script.Linearizability}, failure.FromOutcome)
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

// StaleRead is the control for the latest [driver.Driver.ReadContested].
func StaleRead(d *Tester, e *trace.Event) string {
	if d.ReadUnchecked() {
		return "only a leader's reads are declared to be fresh, and that node was not seen to lead"
	}
	return WrongRead(d, e)
}

// LostOwnCopy is the control for a successor that lacks an entry whose commit the leader has announced in an event.
var LostOwnCopy = OnWire("leader-completeness", func(f *Forgery, announced *trace.Event) {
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

// CheckMembers runs [probe.CheckFollowers], and keeps the evidence for its control.
func CheckMembers(d *Tester, leader raftdef.NodeID) (complete bool) {
	complete, d.minorityWrite = probe.CheckFollowers(d.Driver, leader)
	return complete
}

// WrongMembers is the control for [CheckMembers]. An ignored member and an ignored majority are silences.
func WrongMembers(d *Tester, e *trace.Event) string {
	minority := ByTest(probe.WrongQuorum, func(d *Tester, _ *trace.Event) bool { return d.minorityWrite.NoticesCommit() })
	return cmp.Or(Armed(probe.MemberIgnored)(d, e), Armed(probe.MajorityIgnored)(d, e), minority(d, e))
}
