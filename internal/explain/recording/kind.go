package recording

import (
	"strings"

	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// Kind is the type of a recorded event. The values must match report/page/model.js.
type Kind uint8

// Kinds of event.
const (
	Other Kind = iota
	Boot
	Crash
	Script
	ElectionTimer
	Timer
	Sync
	Wake
	Request
	Answer
	AskVote
	Vote
	NoVote
	Entries
	Heartbeat
	Reply
	Refusal
	Snapshot
	Message
	Lost
	Gap
	// Check marks the time at which a check failed that no single event violated, such as a deadline.
	Check
)

// Election reports whether the event is an election message.
func (k Kind) Election() bool { return k == AskVote || k == Vote || k == NoVote }

// Sent reports whether the event is a delivered message between nodes.
func (k Kind) Sent() bool { return k >= AskVote && k <= Message }

func kindOf(e *sim.Event) Kind {
	switch e.Kind {
	case sim.EventBoot:
		return Boot
	case sim.EventCrash, sim.EventHalt:
		return Crash
	case sim.EventScript:
		return Script
	case sim.EventTimer:
		if e.Timer == nodeenv.TimerElection {
			return ElectionTimer
		}
		return Timer
	case sim.EventSync:
		return Sync
	case sim.EventWake:
		return Wake
	case sim.EventRequest:
		return Request
	case sim.EventAnswer:
		return Answer
	case sim.EventDrop:
		return Lost
	case sim.EventMessage:
		return kindOfMessage(e.Message)
	}
	return Other
}

func kindOfMessage(sent sim.Message) Kind {
	m := subject.MeaningOf(sent)
	if m == nil {
		return Message
	}
	switch m.Kind {
	case raftdef.MsgRequestVote, raftdef.MsgRequestPreVote, raftdef.MsgTimeoutNow:
		return AskVote
	case raftdef.MsgVoteReply:
		return votes(m.VoteReply.Granted)
	case raftdef.MsgPreVoteReply:
		return votes(m.PreVoteReply.Granted)
	case raftdef.MsgAppendEntries:
		if len(m.Append.Entries) == 0 {
			return Heartbeat
		}
		return Entries
	case raftdef.MsgAppendReply:
		if m.AppendReply.Success {
			return Reply
		}
		return Refusal
	case raftdef.MsgInstallSnapshot, raftdef.MsgInstallReply:
		return Snapshot
	}
	return Message
}

// describe sets the fields that come from a message.
func (e *Event) describe(sent sim.Message) {
	e.Name = sent.Name()
	m := subject.MeaningOf(sent)
	if m == nil {
		flag, _, _ := strings.Cut(e.Name, " ")
		e.Segment = flag == "DATA" || flag == "ACK" || flag == "UDP"
		return
	}
	e.RPC, e.Term = m.Kind, m.Term
	switch m.Kind {
	case raftdef.MsgAppendEntries:
		a := &m.Append
		e.Number, e.PrevIndex, e.PrevTerm, e.Entries = a.Round, a.PrevIndex, a.PrevTerm, len(a.Entries)
	case raftdef.MsgAppendReply:
		e.Number = m.AppendReply.Round
	case raftdef.MsgInstallSnapshot:
		e.Number, e.snapshot = uint64(m.Install.Offset), m.Install.Index
	case raftdef.MsgReadIndex, raftdef.MsgReadIndexReply:
		e.Number = m.Read.ID
	}
}

// Packet reports whether the event delivers or drops a TCP or UDP packet that is not named after a decoded message.
func (e *Event) Packet() bool {
	flag, _, _ := strings.Cut(e.Name, " ")
	return e.Segment || flag == "SYN" || flag == "FIN" || flag == "RST"
}

// packet reports whether the event delivers a TCP or UDP packet that completes no decoded message.
func (e *Event) packet() bool { return e.Kind == Message && e.Packet() }

func votes(granted bool) Kind {
	if granted {
		return Vote
	}
	return NoVote
}
