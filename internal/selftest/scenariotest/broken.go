package scenariotest

import (
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
)

// Broken is a replica that does something else where a test says so. What its methods do not override is the replica's.
type Broken struct {
	*replica.Replica
	ID  raftdef.NodeID
	Env nodeenv.Env

	// OnRequest and OnReceive return true when they have dealt with it.
	OnRequest func(*Broken, nodeenv.ClientID, *kv.Request) bool
	OnReceive func(*Broken, *raftdef.Message) bool
	OnTimer   func(*Broken)
	// Shows is the store that it shows in place of its own.
	Shows *kv.Store
}

func (b *Broken) Request(c nodeenv.ClientID, q *kv.Request) {
	if b.OnRequest == nil || !b.OnRequest(b, c, q) {
		b.Replica.Request(c, q)
	}
}

func (b *Broken) Receive(from raftdef.NodeID, m nodeenv.Message) {
	if b.OnReceive == nil || !b.OnReceive(b, m.(*raftdef.Message)) {
		b.Replica.Receive(from, m)
	}
}

func (b *Broken) Timer(t nodeenv.TimerID) {
	if b.OnTimer != nil {
		b.OnTimer(b)
	}
	b.Replica.Timer(t)
}

func (b *Broken) Store() *kv.Store {
	if b.Shows != nil {
		return b.Shows
	}
	return b.Replica.Store()
}

// Breaking returns options under which every node is broken in one way.
func Breaking(how Broken) scenarios.Options {
	return scenarios.Options{Boot: func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		p, err := replica.New(o)(id, env)
		if err != nil {
			return nil, err
		}
		b := how
		b.Replica, b.ID, b.Env = p.(*replica.Replica), id, env
		return &b, nil
	}}
}

// Deaf has nodes that never hear that anybody has an entry, so that nothing is committed.
var Deaf = Breaking(Broken{OnReceive: func(_ *Broken, m *raftdef.Message) bool { return m.Kind == raftdef.MsgAppendReply }})
