package exemptions_test

import (
	"time"

	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// concealedFaults are switches like [changes]. Each has the effect of a fault, but within the node, where raftsim
// cannot see it and so grants no exemption.
var concealedFaults = map[string]change{
	"concealed-loss-of-n1-n2": {receive: func(n *node, _ *raftdef.Message) bool { return n.ailing() && n.id != 3 }},
	"concealed-partition":     {receive: func(n *node, _ *raftdef.Message) bool { return n.ailing() }},
	"concealed-loss":          {receive: func(n *node, _ *raftdef.Message) bool { return n.env.Draw("loss", 100) >= 5 }},
	"concealed-latency":       {receive: delayBySecond},
	"concealed-late-timers":   {timerDelay: 200 * time.Millisecond},
	"concealed-slowness":      {staysSlow: true},
}

type delayed struct {
	due     time.Duration
	message raftdef.Message
}

// delayBySecond holds a message back, and handles one that is due in its place.
func delayBySecond(n *node, m *raftdef.Message) bool {
	if !n.ailing() {
		return false
	}
	n.inbox = append(n.inbox, delayed{n.env.Now() + time.Second, *m})
	if first := n.inbox[0]; first.due <= n.env.Now() {
		n.inbox = n.inbox[1:]
		n.Replica.Receive(first.message.From, &first.message)
	}
	return true
}

func (e editingEnv) SetTimer(id nodeenv.TimerID, at time.Duration) {
	for _, c := range e.n.changes {
		at += c.timerDelay
	}
	e.Env.SetTimer(id, at)
}

func (n *node) PaceApply(cost func() time.Duration) {
	for _, c := range n.changes {
		if c.staysSlow && cost == nil {
			return
		}
	}
	n.Replica.PaceApply(cost)
}
