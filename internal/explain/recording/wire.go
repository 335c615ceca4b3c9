package recording

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/engine/observe"
	"raftsim/internal/explain/words"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// decoded presents a message that was decoded from a connection like one of the built-in Raft.
type decoded struct{ m raftdef.Message }

func (d *decoded) Meaning() *raftdef.Message { return &d.m }
func (d *decoded) Name() string              { return d.m.Name() }
func (d *decoded) Size() int                 { return 0 }
func (d *decoded) Release()                  {}

// spelled presents a decoded message by its fields, where the built-in Raft has no equivalent.
type spelled struct{ m *wire.Message }

func (s spelled) Name() string { return s.m.Kind.String() + s.details() }
func (s spelled) Size() int    { return 0 }
func (s spelled) Release()     {}

func (s spelled) details() string {
	if _, fields, ok := strings.Cut(s.m.String(), " "); ok {
		return " (" + fields + ")"
	}
	return ""
}

// decode translates a wire message.
func decode(w *wire.Message) sim.Message {
	m := raftdef.Message{From: w.From, To: w.To, Term: raftdef.Term(w.Term)}
	index, logTerm := raftdef.Index(w.Index), raftdef.Term(w.LogTerm)
	asked := cmp.Or(w.Request, &wire.Message{})
	if w.Kind.IsReply() && (!w.Has.All(wire.HasTerm) || w.OK && w.Request != nil) {
		m.Term = raftdef.Term(asked.Term) // some servers reply with the term that they had before the request
	}
	switch w.Kind {
	case wire.Vote:
		m.Kind, m.RequestVote.LastIndex, m.RequestVote.LastTerm = raftdef.MsgRequestVote, index, logTerm
	case wire.VoteReply:
		m.Kind, m.VoteReply.Granted = raftdef.MsgVoteReply, w.OK
	case wire.PreVote:
		m.Kind, m.PreVote.Campaign = raftdef.MsgRequestPreVote, m.Term
	case wire.PreVoteReply:
		m.Kind, m.PreVoteReply.Granted = raftdef.MsgPreVoteReply, w.OK
	case wire.Append, wire.Heartbeat:
		m.Kind, m.Append.PrevIndex, m.Append.PrevTerm = raftdef.MsgAppendEntries, index, logTerm
		m.Append.Commit = raftdef.Index(w.Commit)
		for i, e := range w.Entries {
			m.Append.Entries = append(m.Append.Entries, raftdef.Entry{Index: index + raftdef.Index(i+1), Term: raftdef.Term(e.Term)})
		}
	case wire.AppendReply:
		if !w.OK && !w.Has.All(wire.HasOK) { // it may say yes or no
			return spelled{w}
		}
		m.Kind, m.AppendReply.Success = raftdef.MsgAppendReply, w.OK
		m.AppendReply.Match, m.AppendReply.PrevIndex = index, index
		if w.Request != nil {
			m.AppendReply.Match, m.AppendReply.PrevIndex = raftdef.Index(asked.End()), raftdef.Index(asked.Index)
		} else if !w.Has.All(wire.HasIndex) {
			return spelled{w}
		}
	case wire.Snapshot:
		m.Kind, m.Install.Index = raftdef.MsgInstallSnapshot, index
	case wire.TimeoutNow:
		m.Kind = raftdef.MsgTimeoutNow
	default:
		return spelled{w}
	}
	return &decoded{m}
}

func (r *Recorder) listenToWire(w *observe.Watch) {
	record := func(m *wire.Message, delivered bool) {
		r.wire(m, delivered)
		r.followLog(m, delivered)
	}
	if r.Group != "" {
		r.groupView = w.ViewGroup(r.Group, record)
		return
	}
	observe.ListenToErrors(w, r.callFailed)
	observe.ListenToWire(w, record)
	observe.ListenToWire(w, r.transmitted)
}

// wire records a decoded message. The first that an event delivers takes the place of the packet that carried it. The
// cause of a reply is the delivery of its request, and the cause of a request is the event in which it was written.
func (r *Recorder) wire(w *wire.Message, delivered bool) {
	if !delivered {
		r.wired[w] = cmp.Or(r.wired[w.Request], r.current)
		r.decodes = true
		r.written(w)
		return
	}
	cause := r.wired[w]
	if r.wired[w] = r.current; w.Kind.IsReply() {
		delete(r.wired, w)
		delete(r.wired, w.Request)
	}
	e := &sim.Event{
		ID: sim.EventID(r.current), Cause: sim.EventID(cause), At: r.now, Kind: sim.EventMessage, Node: w.To, From: w.From,
		Message: decode(w),
	}
	if !r.open {
		// Elections and snapshots are recorded even where other events are omitted.
		if r.open = kindOf(e).Election() || w.Kind == wire.Snapshot; r.open {
			r.skipped--
			r.gap(r.now)
			r.main = len(r.Events)
			r.add(e)
		}
		return
	}
	r.add(e)
	r.deliverDecoded(w)
	last := len(r.Events) - 1
	if text := irregularDelivery(w); text != "" {
		r.Events[last].Text = r.Texts.Phrase(text)
	}
	r.Events[last].spelled = r.Events[last].Kind == Message
	if r.Events[last].spelled && w.Kind == wire.AppendReply && w.Has.All(wire.HasOK) && !w.OK {
		r.Events[last].Kind = Refusal
	}
	if main := &r.Events[r.main]; main.Kind == Message && main.Node == w.To && !main.spelled {
		*main, r.Events = r.Events[last], r.Events[:last]
	}
}

// lookAtWire takes in the state that messages show of a node that does not report all of it.
func (t *Track) lookAtWire(w *observe.Watch, n *observe.Node, next *State, event int) {
	next.Decoded, next.Status = true, *w.Status(n)
	if next.LastIndex == t.Now.LastIndex && next.LastTerm == t.Now.LastTerm {
		return
	}
	t.lookAtTail(w.Views()[t.ID-1].Tail, event)
}

// lookAtGroup is [Track.look] for the node's state in a secondary Raft group.
func (t *Track) lookAtGroup(view *observe.GroupView, n *observe.Node, paused bool, event int) {
	next := t.Now
	status, tail := view.State(t.ID)
	next.Up, next.Paused, next.Decoded, next.Status, next.Shows = n.Up, paused, true, status, subject.ShowsNothing
	if next == t.Now {
		return
	}
	if next.LastIndex != t.Now.LastIndex || next.LastTerm != t.Now.LastTerm {
		t.lookAtTail(tail, event)
	}
	next.Event = event
	t.Now, t.States = next, append(t.States, next)
}

func (t *Track) lookAtTail(tail []raftdef.Entry, event int) {
	var runs []Terms
	for _, e := range tail {
		if len(runs) == 0 || runs[len(runs)-1].Term != e.Term {
			runs = append(runs, Terms{e.Index, e.Term})
		}
	}
	if len(runs) > 0 {
		runs = withUnknownTerms(t.Now.LastIndex, runs)
		t.replace(runs[0].First, runs, event)
	}
}

// withUnknownTerms marks the entries between the old end of a log and the first run, whose terms no message has shown.
func withUnknownTerms(last raftdef.Index, runs []Terms) []Terms {
	if runs[0].First <= last+1 {
		return runs
	}
	return slices.Insert(runs, 0, Terms{First: last + 1})
}

// written adds a message to the event in which a node writes it. A node's state shows only in its messages, so the
// change appears at that event, which may be a timer or a sync. A reply makes its request the event's cause.
func (r *Recorder) written(w *wire.Message) {
	if !r.open {
		return
	}
	// A packet that completes no message explains nothing, and neither does the timer after which a reply leaves.
	r.incidental = r.incidental || w.Kind.IsReply() || r.Events[r.main].packet()
	text := fmt.Sprintf("%v sends %s", w.From, cmp.Or(irregularAppend(w), words.Message(decode(w))))
	if w.Kind.IsReply() {
		text += " to " + w.To.String()
	}
	if w.Kind == wire.AppendReply && w.Has.All(wire.HasOK) && !w.OK {
		text = fmt.Sprintf("%v rejects entries from %v", w.From, w.To)
	}
	if !slices.Contains(r.parts, text) {
		r.parts = append(r.parts, text)
	}
	if e, asked := &r.Events[r.main], r.wired[w.Request]; !e.Kind.Sent() && asked != 0 && asked < e.ID {
		e.Cause = asked
	}
}
