package raft

import (
	"raftsim/internal/util/arena"
)

// messagePool is a core's store of messages that came back.
type messagePool struct {
	arena.Pool[Message]
	memory *Memory
}

func (p *messagePool) get() *Message {
	if n := len(p.Free); n > 0 {
		m := p.Free[n-1]
		p.Free = p.Free[:n-1]
		return m
	}
	m := p.memory.message()
	*m = p.Blank
	return m
}

// setSender makes the pool's messages carry the sender of blank, and return to the pool when they are released.
func (p *messagePool) setSender(blank Message) {
	p.Blank, p.Free = blank, make([]*Message, 0, 16)
	p.Blank.SetPool(&p.Pool)
}
