package recording

import (
	"cmp"
	"fmt"
	"time"

	"raftsim/internal/explain/words"
	"raftsim/internal/model/operator"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Transmission is the sending or the delivery of a decoded message, or an RPC error in place of a reply.
type Transmission struct {
	// Event is the last recorded event at the time At.
	Event    int
	At       time.Duration
	Kind     wire.Kind
	From, To raftdef.NodeID
	Term     raftdef.Term
	// Append describes an append, or the append that a reply is paired with.
	Append Append
	// Flaw is that of the same append.
	Flaw wire.Flaw
	// Change is the last configuration entry in an append, or zero.
	Change Change
	// Match is the index in a reply to an append, or 0.
	Match raftdef.Index
	// Delivered is false for the sending. Rejected marks a reply that says no.
	Delivered, Rejected bool
	// HasCommit is set if the message has a commit index.
	HasCommit bool
	// CandidateID is the ID field of a vote request, or "".
	CandidateID string
	// Error is the text of an RPC error. Kind is then that of the missing reply.
	Error string
}

// Append holds the numbers of an AppendEntries. Its entries follow Prev and end at End.
type Append struct {
	Term, PrevTerm    raftdef.Term
	Prev, End, Commit raftdef.Index
}

func appendOf(m *wire.Message) Append {
	if m.Request != nil {
		m = m.Request
	}
	if m.Kind != wire.Append || !m.Has.All(wire.HasIndex) {
		return Append{}
	}
	return Append{
		Term: raftdef.Term(m.Term), PrevTerm: raftdef.Term(m.LogTerm),
		Prev: raftdef.Index(m.Index), End: raftdef.Index(m.End()), Commit: raftdef.Index(m.Commit),
	}
}

// Change identifies a configuration entry.
type Change struct {
	Index raftdef.Index
	Term  raftdef.Term
}

func changeOf(m *wire.Message) (last Change) {
	for _, e := range m.Entries {
		if e.Configuration && e.Index > 0 {
			last = Change{raftdef.Index(e.Index), raftdef.Term(e.Term)}
		}
	}
	return last
}

func matchOf(m *wire.Message) raftdef.Index {
	if m.Kind != wire.AppendReply || !m.Has.All(wire.HasIndex) {
		return 0
	}
	return raftdef.Index(max(m.Index, 0))
}

func (r *Recorder) transmitted(m *wire.Message, delivered bool) {
	if !delivered {
		r.keepCommands(m)
	}
	r.Traffic = append(r.Traffic, Transmission{
		Event: r.main, At: r.now, Kind: m.Kind, From: m.From, To: m.To, Term: raftdef.Term(m.Term),
		Change: changeOf(m), Append: appendOf(m), Delivered: delivered, Rejected: m.Has.All(wire.HasOK) && !m.OK,
		CandidateID: m.CandidateID, Match: matchOf(m), HasCommit: m.Has.All(wire.HasCommit),
		Flaw: cmp.Or(m.Request, m).Flaw,
	})
}

func (r *Recorder) callFailed(request *wire.Message, text string) {
	if request.Kind != wire.TimeoutNow {
		r.Traffic = append(r.Traffic, Transmission{
			Event: r.main, At: r.now, Kind: request.Kind + 1, From: request.To, To: request.From, Error: text,
		})
	}
}

// responder is a process that keeps a real server's responses to clients.
type responder interface {
	RawResponse(client sim.ClientID, seq uint64) string
}

// keepResponse records the server's own words for the answer that is about to become the next event.
func (r *Recorder) keepResponse(e *sim.Event) {
	server, ok := r.run.World().Process(e.From).(responder)
	if !ok {
		return
	}
	if r.Responses == nil {
		r.Responses = map[int]string{}
	}
	r.Responses[len(r.Events)] = server.RawResponse(e.Client, e.Response.Seq)
}

// followRedirect attributes an answer to the server that gave it, if its node has redirected the request.
func (r *Recorder) followRedirect(e *sim.Event, answer *Event) {
	server, ok := r.run.World().Process(e.From).(interface {
		RedirectedTo(client sim.ClientID, seq uint64) raftdef.NodeID
	})
	if !ok {
		return
	}
	if answer.Redirected = server.RedirectedTo(e.Client, e.Response.Seq); answer.Redirected != raftdef.None {
		final := *e
		final.From = answer.Redirected
		answer.Text = r.Texts.Phrase(fmt.Sprintf("after a redirect from %v, %s", e.From,
			words.Answer(&final, r.asked[e.Client].op)))
	}
}

// keepRedirects takes the redirects of the run from any running node.
func (r *Recorder) keepRedirects() {
	for i := range r.Nodes {
		if server, ok := r.run.World().Process(r.Nodes[i].ID).(operator.Redirecting); ok {
			r.Redirects = server.Redirects()
		}
	}
}

// MemberCommands returns the commands with which a server was asked for other members.
func MemberCommands(r *Run) []*operator.MemberCommand { return r.memberCommands }

func (r *Recorder) keepMemberCommands() {
	for i := range r.Nodes {
		if server, ok := r.run.World().Process(r.Nodes[i].ID).(operator.CommandLog); ok {
			r.memberCommands = server.MemberCommands()
		}
	}
}
