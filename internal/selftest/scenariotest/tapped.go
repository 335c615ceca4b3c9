package scenariotest

import (
	"time"

	"raftsim/internal/model/capability"
	"raftsim/internal/wire"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// Tapped is the built-in Raft as a server without a client: only its decoded messages can be seen.
type Tapped struct {
	Closed
	tap    *wire.Tap
	ignore func(*raftdef.Message) bool
}

// decoded is a message together with its form on the wire.
type decoded struct {
	nodeenv.Message
	wire *wire.Message
}

// WithoutEntries is a result of announce that also hides the entries of an append.
const WithoutEntries = -2

type tappedEnv struct {
	nodeenv.Env
	tap *wire.Tap
	// announce, if not nil, returns the commit index that the wire shows. -1 turns an append into a bare heartbeat.
	announce func(now time.Duration, commit int64) int64
}

func (p Tapped) WireTap() *wire.Tap { return p.tap }

func (p Tapped) Receive(from raftdef.NodeID, m nodeenv.Message) {
	if d := m.(decoded); !p.ignore(d.Message.(*raftdef.Message)) {
		p.tap.Delivered(d.wire)
		p.Replica.Receive(from, d.Message)
	}
}

func (e tappedEnv) Send(to raftdef.NodeID, message nodeenv.Message) {
	m := message.(*raftdef.Message)
	w := &wire.Message{From: m.From, To: to, Term: int64(m.Term)}
	switch a := &m.Append; m.Kind {
	case raftdef.MsgRequestVote:
		w.Kind, w.Index, w.LogTerm = wire.Vote, int64(m.RequestVote.LastIndex), int64(m.RequestVote.LastTerm)
	case raftdef.MsgVoteReply:
		w.Kind, w.OK = wire.VoteReply, m.VoteReply.Granted
	case raftdef.MsgAppendEntries:
		w.Kind, w.Index, w.LogTerm, w.Commit = wire.Append, int64(a.PrevIndex), int64(a.PrevTerm), int64(a.Commit)
		for _, entry := range a.Entries {
			w.Entries = append(w.Entries, wire.Entry{Has: wire.HasTerm, Term: int64(entry.Term)})
		}
	case raftdef.MsgAppendReply:
		w.Kind, w.OK, w.Index = wire.AppendReply, m.AppendReply.Success, int64(m.AppendReply.Match)
		if !w.OK {
			w.Index = int64(m.AppendReply.PrevIndex)
		}
	}
	if e.announce != nil {
		w.Commit = e.announce(e.Now(), w.Commit)
	}
	w.Has = e.tap.Dialect().Fields[w.Kind]
	if w.Commit < 0 && w.Kind == wire.Append && w.Entries == nil {
		w = &wire.Message{Kind: wire.Heartbeat, From: w.From, To: to, Term: w.Term, Has: wire.HasTerm}
	}
	if w.Commit == WithoutEntries {
		w.Entries = nil
	}
	w.Commit = max(w.Commit, 0)
	e.tap.Sent(w)
	e.Env.Send(to, decoded{message, w})
}

// OnTheWire returns the options for one run of tapped nodes, which ignore some messages.
func OnTheWire(ignore func(*raftdef.Message) bool) scenarios.Options {
	return Announcing(ignore, nil)
}

// Announcing is like [OnTheWire]. announce, if not nil, replaces the commit index that the wire shows.
func Announcing(ignore func(*raftdef.Message) bool, announce func(time.Duration, int64) int64) scenarios.Options {
	const position = wire.HasTerm | wire.HasIndex | wire.HasLogTerm
	tap := wire.NewTap(&wire.Dialect{EntryFields: wire.HasTerm, Fields: [wire.Kinds]wire.Fields{
		wire.Vote: position, wire.VoteReply: wire.HasTerm | wire.HasOK,
		wire.Append: position | wire.HasCommit | wire.HasEntries, wire.AppendReply: wire.HasTerm | wire.HasOK | wire.HasIndex,
	}})
	boot := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		p, err := replica.New(o)(id, tappedEnv{env, tap, announce})
		r, _ := p.(*replica.Replica)
		return Tapped{Closed{Replica: r}, tap, ignore}, err
	}
	declared := &capability.Set{Have: capability.Wire}
	return scenarios.Options{Subject: &subject.Subject{Name: "tapped", Boot: boot, Declared: declared}}
}
