package wire

import "raftsim/raft/raftdef"

// Source is a process whose messages can be decoded. The engine calls WireTap once after each boot.
type Source interface {
	// WireTap returns the tap to which the process reports, or nil if its messages are not decoded. The processes of a
	// run may share a tap or have one each, with the same dialect.
	WireTap() *Tap
}

// Observer receives the reports of a [Tap], with normalized messages.
type Observer interface {
	Sent(m *Message)
	Delivered(m *Message)
	Restarted(id raftdef.NodeID)
	Off(reason string)
}

// Tap passes a subject's messages to the engine. The methods that report do nothing on a nil Tap.
//
// The checks are sound only if the subject keeps these rules:
//
//  1. Sent is called no earlier than the sender builds the message, and before the sender's next boot or restart.
//  2. Delivered is called for every message, after Sent, and before the receiver can act on it. Calling it for a
//     message that the receiver never reads is harmless.
//  3. The Request of a reply is the value that was passed to Delivered.
//  4. If a message between nodes may have been missed, Off is called before any further report.
type Tap struct {
	dialect  *Dialect
	observer Observer
	// early holds the reports made during boot, before the engine has attached its observer.
	early []func()
}

// maxEarly bounds the reports that a tap holds when no observer attaches.
const maxEarly = 1024

// NewTap returns a tap for messages in the given dialect.
func NewTap(d *Dialect) *Tap { return &Tap{dialect: d} }

// Dialect returns the tap's dialect.
func (t *Tap) Dialect() *Dialect { return t.dialect }

// Attach directs all reports to o, including those made so far.
func (t *Tap) Attach(o Observer) {
	early := t.early
	t.observer, t.early = o, nil
	for _, report := range early {
		report()
	}
}

func (t *Tap) hold(report func()) {
	switch {
	case len(t.early) < maxEarly:
		t.early = append(t.early, report)
	case len(t.early) == maxEarly:
		t.early = append(t.early, func() { t.Off("a node sent too many messages while it booted") })
	}
}

// Sent reports that m.From has written the whole message. It normalizes m.
func (t *Tap) Sent(m *Message) {
	switch {
	case t == nil:
	case t.observer == nil:
		t.hold(func() { t.Sent(m) })
	default:
		t.dialect.Normalize(m)
		t.observer.Sent(m)
	}
}

// Delivered reports that the whole message has reached m.To. A duplicate is reported again. It normalizes m.
func (t *Tap) Delivered(m *Message) {
	switch {
	case t == nil:
	case t.observer == nil:
		t.hold(func() { t.Delivered(m) })
	default:
		t.dialect.Normalize(m)
		t.observer.Delivered(m)
	}
}

// ErrorObserver is an [Observer] that also receives the errors of RPCs.
type ErrorObserver interface {
	Failed(request *Message, text string)
}

// Failed reports that the receiver of a request has answered it with an error instead of a reply. No check depends on
// such a report.
func (t *Tap) Failed(request *Message, text string) {
	if t == nil {
		return
	}
	if o, ok := t.observer.(ErrorObserver); ok {
		o.Failed(request, text)
	}
}

// Skip is traffic between two nodes that may have been a Raft message.
type Skip struct {
	From, To raftdef.NodeID
	// Reason names the method or the decoder, and says how to have the traffic decoded. Dismissal says how to declare
	// that it is not Raft's. Neither names a node, so that runs agree on them.
	Reason, Dismissal string
	// OnlyTimers is set if it can have been a heartbeat or a pre-vote, but no vote, acknowledgement or part of a log.
	OnlyTimers bool
}

// SkipObserver is an [Observer] that also hears of such traffic.
type SkipObserver interface {
	Skipped(Skip)
}

// Skipped reports such traffic. The checks go on, but the absence of a message no longer proves anything.
func (t *Tap) Skipped(s Skip) {
	if o, ok := t.observer.(SkipObserver); ok {
		o.Skipped(s)
	}
}

// Interruptible is an [Observer] whose run can be canceled.
type Interruptible interface {
	Interrupted() bool
}

// Interrupted reports whether the run has been canceled, so that a slow decoder can stop.
func (t *Tap) Interrupted() bool {
	o, ok := t.observer.(Interruptible)
	return ok && o.Interrupted()
}

// Restarted reports that a node's program has ended while its host stays up. The engine sees crashes by itself.
func (t *Tap) Restarted(id raftdef.NodeID) {
	switch {
	case t == nil:
	case t.observer == nil:
		t.hold(func() { t.Restarted(id) })
	default:
		t.observer.Restarted(id)
	}
}

// Off ends the wire checks for the rest of the run. The result lists them as not checked, with the reason.
func (t *Tap) Off(reason string) {
	switch {
	case t == nil:
	case t.observer == nil:
		t.hold(func() { t.Off(reason) })
	default:
		t.observer.Off(reason)
	}
}
