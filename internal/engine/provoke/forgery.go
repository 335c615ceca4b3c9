package provoke

import (
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/internal/wire/record"
	"raftsim/raft"
	"raftsim/sim"
)

// forgery gives wrong messages to a copy of the wire checker. They have only the fields of the subject's own messages.
type forgery struct {
	trace *trace
	// checker is nil until the forgery has chosen its moment.
	checker *check.Checker
	fired   []*failure.Kind
}

func (f *forgery) rewind(inputs int) {
	f.checker = f.trace.recording.Rewind(inputs)
	f.checker.Report = func(k *failure.Kind, _ failure.Fields, _ ...raft.NodeID) { f.fired = append(f.fired, k) }
}

func (f *forgery) before(e *event) { f.rewind(e.inputs) }
func (f *forgery) after(e *event)  { f.rewind(e.inputs + 1) }
func (f *forgery) now()            { f.rewind(f.trace.recording.Len()) }

// pass sends and delivers a message.
func (f *forgery) pass(m wire.Message) *wire.Message {
	m.Arrival = 0
	f.checker.Sent(0, &m)
	f.checker.Delivered(0, &m)
	return &m
}

// succeed answers a delivered request with success, from a node in a term.
func (f *forgery) succeed(request *wire.Message, term int64) {
	kind := request.Kind + 1
	reply := wire.Message{Kind: kind, From: request.To, To: request.From, OK: true}
	reply.Has = f.checker.Dialect.Fields[kind] &^ wire.HasLastIndex
	if reply.Has.All(wire.HasTerm) {
		reply.Term = max(term, request.Term)
	}
	if reply.Has.All(wire.HasIndex) {
		reply.Index = request.End()
	}
	if f.trace.paired {
		reply.Request = request
	}
	f.pass(reply)
}

// announce has a node act as the leader of a term.
func (f *forgery) announce(id raft.NodeID, term, commit int64) {
	fields := &f.checker.Dialect.Fields
	has := (fields[wire.Append] | fields[wire.Heartbeat]) & (wire.HasTerm | wire.HasCommit)
	f.checker.Sent(0, &wire.Message{Kind: wire.Heartbeat, From: id, Has: has, Term: term, Commit: commit})
}

// grant grants a delivered vote request.
func (f *forgery) grant(e *event) {
	f.after(e)
	f.succeed(e.Message, e.node.term)
}

// elect grants a delivered request, and lets the candidate lead. A pre-vote binds no node, so its election follows.
func (f *forgery) elect(e *event) {
	f.after(e)
	request := e.Message
	if e.Kind == wire.PreVote {
		vote := *request
		vote.Kind, vote.Term = wire.Vote, max(e.Term, e.node.term+1)
		request = f.pass(vote)
	}
	f.succeed(request, e.node.term)
	f.announce(e.From, request.Term, 0)
}

// lead has the node of an event lead the highest term of which it has heard.
func (f *forgery) lead(e *event) {
	f.after(e)
	term := e.node.term
	if e.delivered {
		term = max(term, e.Term)
	}
	f.announce(e.actor(), term, 0)
}

// accept accepts a delivered append.
func (f *forgery) accept(e *event) {
	f.after(e)
	f.succeed(e.Message, e.node.term)
}

// acceptEntries is like accept. An empty append acknowledges nothing, so the entry that would follow it is accepted.
func (f *forgery) acceptEntries(e *event) {
	f.after(e)
	request := *e.Message
	if len(request.Entries) == 0 {
		request.Entries = []wire.Entry{{Index: e.Index + 1}}
	}
	f.succeed(f.pass(request), e.node.term)
}

// commitAll has the leader of an event commit its log as of that event, after all the replies so far.
func (f *forgery) commitAll(e *event) {
	f.now()
	index := e.node.led.index
	if !e.delivered {
		index = max(index, e.End())
	}
	f.announce(e.actor(), e.node.led.term, index)
}

// commitAcknowledged has a leader commit the entry that a delivered reply acknowledges.
func (f *forgery) commitAcknowledged(e *event) {
	f.after(e)
	f.announce(e.To, e.node.term, e.acknowledges())
}

// alterRequest replaces the first request in which the node of an event shows its log from then on.
func (f *forgery) alterRequest(e *event, alter func(m *wire.Message, sender *tracedNode)) {
	if e == nil {
		return
	}
	shown := f.trace.logShown(e.place, e.actor())
	if shown == nil {
		return
	}
	f.before(shown)
	request := *shown.Message
	alter(&request, &shown.node)
	f.checker.Sent(0, &request)
	if request.Kind == wire.PreVote && !request.Secondary { // as [checkPreVote] does
		f.checker.CheckFreshPreVote(0, &request)
	}
}

// loseEntry has a node campaign without the last entry that it has acknowledged.
func (f *forgery) loseEntry(e *event) {
	f.alterRequest(e, func(m *wire.Message, n *tracedNode) { m.Index = max(n.acked.index-1, 0) })
}

// keepSuffix has a former leader campaign with the entries of its term, which have been replaced.
func (f *forgery) keepSuffix(e *event) {
	f.alterRequest(e, func(m *wire.Message, n *tracedNode) {
		m.Index, m.LogTerm = n.led.index, min(m.LogTerm, n.led.term)
	})
}

// loseTerm has a node campaign in a term that it has left.
func (f *forgery) loseTerm(e *event) {
	f.alterRequest(e, func(m *wire.Message, n *tracedNode) { m.Term = n.term - 1 })
}

// answerEarly has the latest leader acknowledge a write whose entry it has only sent.
func (f *forgery) answerEarly(*event) {
	const value = "c0-0" // no client has the number 0
	leader, end := raft.None, position{}
	for id := range raft.NodeID(sim.MaxNodes + 1) {
		if led := f.trace.Node(id).led; later(end, led) != end {
			leader, end = id, led
		}
	}
	f.now()
	f.checker.Writing(value)
	f.checker.Sent(0, &wire.Message{
		Kind: wire.Append, From: leader, Has: f.checker.Dialect.Fields[wire.Append], Term: end.term, Index: end.index,
		Entries: []wire.Entry{{Index: end.index + 1, Term: end.term, Command: new(record.String(value))}},
	})
	f.checker.Written(0, leader, value)
}
