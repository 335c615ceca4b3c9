package raft

import (
	"raftsim/raft/internal/private"
)

// messagePool is a core's store of messages that came back.
type messagePool struct {
	free []*Message
	// blank is a message of the core's that says nothing.
	blank  Message
	memory *Memory
}

func (p *messagePool) get() *Message {
	if n := len(p.free); n > 0 {
		m := p.free[n-1]
		p.free = p.free[:n-1]
		return m
	}
	m := p.memory.message()
	*m = p.blank
	return m
}

// Put empties the message, so that a message from get says nothing but whose it is.
func (p *messagePool) Put(m *Message) {
	switch m.Kind { // only its own body was ever filled
	case MsgAppendEntries:
		a := &m.Append
		a.PrevIndex, a.PrevTerm, a.Commit, a.Round, a.Acknowledged = 0, 0, 0, 0, 0
		if a.Entries != nil {
			a.Entries = nil
		}
		m.Kind = 0
	case MsgAppendReply:
		m.AppendReply = AppendReply{}
		m.Kind = 0
	default:
		*m = p.blank
	}
	p.free = append(p.free, m)
}

// setSender makes the pool's messages carry the sender of blank, and return to the pool when they are released.
func (p *messagePool) setSender(blank Message) {
	p.blank, p.free = blank, make([]*Message, 0, 16)
	*private.Of(&p.blank) = p
}
