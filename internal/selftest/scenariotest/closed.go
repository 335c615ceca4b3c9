package scenariotest

import (
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/raft/wal"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// Closed is the shipped replica as far as messages, timers, disk and clients tell: it shows nothing of itself.
type Closed struct{ Replica *replica.Replica }

func (c Closed) Receive(from raftdef.NodeID, m nodeenv.Message) {
	c.Replica.Receive(from, m.(mute).Message)
}
func (c Closed) Timer(t nodeenv.TimerID)                      { c.Replica.Timer(t) }
func (c Closed) Synced(t wal.SyncTicket, err error)           { c.Replica.Synced(t, err) }
func (c Closed) Request(from nodeenv.ClientID, q *kv.Request) { c.Replica.Request(from, q) }

// mute is a message that does not say what it means.
type mute struct{ nodeenv.Message }

type muteEnv struct{ nodeenv.Env }

func (e muteEnv) Send(to raftdef.NodeID, m nodeenv.Message) { e.Env.Send(to, mute{m}) }

// ClosedBoot boots a [Closed] node.
func ClosedBoot(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
	p, err := replica.New(o)(id, muteEnv{env})
	r, _ := p.(*replica.Replica)
	return Closed{Replica: r}, err
}

// Hiding returns the same nodes as a subject that reports no state.
func Hiding(o scenarios.Options) scenarios.Options {
	boot := func(id raftdef.NodeID, env nodeenv.Env, options nodeenv.Options) (nodeenv.Process, error) {
		p, err := o.Boot(id, env, options)
		return struct{ nodeenv.Process }{p}, err
	}
	return scenarios.Options{Subject: &subject.Subject{Name: "closed", Boot: boot}}
}
