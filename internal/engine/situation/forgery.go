package situation

import (
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Forgery gives wrong messages to a copy of the wire checker. They have only the fields of the subject's own messages.
type Forgery struct {
	trace *trace.Trace
	// checker is nil until the forgery has chosen its moment.
	checker *check.Checker
	fired   []*failure.Kind
}

func (f *Forgery) rewind(inputs int) {
	f.checker = f.trace.Recording.Rewind(inputs)
	f.checker.Report = func(k *failure.Kind, _ failure.Fields, _ ...raftdef.NodeID) { f.fired = append(f.fired, k) }
}

func (f *Forgery) before(e *trace.Event) { f.rewind(e.Inputs) }
func (f *Forgery) after(e *trace.Event)  { f.rewind(e.Inputs + 1) }
func (f *Forgery) now()                  { f.rewind(f.trace.Recording.Len()) }

// pass sends and delivers a message.
func (f *Forgery) pass(m wire.Message) *wire.Message {
	m.Arrival = 0
	f.checker.Sent(0, &m)
	f.checker.Delivered(0, &m)
	return &m
}

// succeed answers a delivered request with success, from a node in a term.
func (f *Forgery) succeed(request *wire.Message, term int64) {
	kind := request.Kind + 1
	reply := wire.Message{Kind: kind, From: request.To, To: request.From, OK: true}
	reply.Has = f.checker.Dialect.Fields[kind] &^ wire.HasLastIndex
	if reply.Has.All(wire.HasTerm) {
		reply.Term = max(term, request.Term)
	}
	if reply.Has.All(wire.HasIndex) {
		reply.Index = request.End()
	}
	if f.trace.Paired {
		reply.Request = request
	}
	f.pass(reply)
}

// announce has a node act as the leader of a term.
func (f *Forgery) announce(id raftdef.NodeID, term, commit int64) {
	fields := &f.checker.Dialect.Fields
	has := (fields[wire.Append] | fields[wire.Heartbeat]) & (wire.HasTerm | wire.HasCommit)
	f.checker.Sent(0, &wire.Message{Kind: wire.Heartbeat, From: id, Has: has, Term: term, Commit: commit})
}

// grant grants a delivered vote request.
func (f *Forgery) grant(e *trace.Event) {
	f.after(e)
	f.succeed(e.Message, e.Node.Term)
}

// Elect grants a delivered request, and lets the candidate lead. A pre-vote binds no node, so its election follows.
func (f *Forgery) Elect(e *trace.Event) {
	f.after(e)
	request := e.Message
	if e.Kind == wire.PreVote {
		vote := *request
		vote.Kind, vote.Term = wire.Vote, max(e.Term, e.Node.Term+1)
		request = f.pass(vote)
	}
	f.succeed(request, e.Node.Term)
	f.announce(e.From, request.Term, 0)
}

// lead has the node of an event lead the highest term of which it has heard.
func (f *Forgery) lead(e *trace.Event) {
	f.after(e)
	term := e.Node.Term
	if e.Delivered {
		term = max(term, e.Term)
	}
	f.announce(e.Actor(), term, 0)
}

// Accept accepts a delivered append.
func (f *Forgery) Accept(e *trace.Event) {
	f.after(e)
	f.succeed(e.Message, e.Node.Term)
}

// AcceptEntries is like accept. An empty append acknowledges nothing, so the entry that would follow it is accepted.
func (f *Forgery) AcceptEntries(e *trace.Event) {
	f.after(e)
	request := *e.Message
	if len(request.Entries) == 0 {
		request.Entries = []wire.Entry{{Index: e.Index + 1}}
	}
	f.succeed(f.pass(request), e.Node.Term)
}

// commitAll has the leader of an event commit its log as of that event, after all the replies so far.
func (f *Forgery) commitAll(e *trace.Event) {
	f.now()
	index := e.Node.Led.Index
	if !e.Delivered {
		index = max(index, e.End())
	}
	f.announce(e.Actor(), e.Node.Led.Term, index)
}

// CommitAcknowledged has a leader commit the entry that a delivered reply acknowledges.
func (f *Forgery) CommitAcknowledged(e *trace.Event) {
	f.after(e)
	f.announce(e.To, e.Node.Term, e.Acknowledges())
}

// alterRequest replaces the first request in which the node of an event shows its log from then on.
func (f *Forgery) alterRequest(e *trace.Event, alter func(m *wire.Message, sender *trace.Node)) {
	if e == nil {
		return
	}
	shown := f.trace.LogShown(e.Place, e.Actor())
	if shown == nil {
		return
	}
	f.before(shown)
	request := *shown.Message
	alter(&request, &shown.Node)
	f.checker.Sent(0, &request)
	if request.Kind == wire.PreVote && !request.Secondary { // as [driver.checkPreVote] does
		f.checker.CheckFreshPreVote(0, &request)
	}
}

// loseEntry has a node campaign without the last entry that it has acknowledged.
func (f *Forgery) loseEntry(e *trace.Event) {
	f.alterRequest(e, func(m *wire.Message, n *trace.Node) { m.Index = max(n.Acked.Index-1, 0) })
}

// KeepSuffix has a former leader campaign with the entries of its term, which have been replaced.
func (f *Forgery) KeepSuffix(e *trace.Event) {
	f.alterRequest(e, func(m *wire.Message, n *trace.Node) {
		m.Index, m.LogTerm = n.Led.Index, min(m.LogTerm, n.Led.Term)
	})
}

// loseTerm has a node campaign in a term that it has left.
func (f *Forgery) loseTerm(e *trace.Event) {
	f.alterRequest(e, func(m *wire.Message, n *trace.Node) { m.Term = n.Term - 1 })
}

// answerEarly has the latest leader acknowledge a write whose entry it has only sent.
func (f *Forgery) answerEarly(*trace.Event) {
	const value = "c0-0" // no client has the number 0
	leader, end := raftdef.None, trace.Position{}
	for id := range raftdef.NodeID(sim.MaxNodes + 1) {
		if led := f.trace.Node(id).Led; trace.Later(end, led) != end {
			leader, end = id, led
		}
	}
	f.now()
	f.checker.Writing(value)
	f.checker.Sent(0, &wire.Message{
		Kind: wire.Append, From: leader, Has: f.checker.Dialect.Fields[wire.Append], Term: end.Term, Index: end.Index,
		Entries: []wire.Entry{{Index: end.Index + 1, Term: end.Term, Command: new(record.String(value))}},
	})
	f.checker.Written(0, leader, value)
}
