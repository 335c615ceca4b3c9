package maelstrom

import (
	"fmt"
	"time"

	"raftsim/raft/raftdef"
)

// A program needs about a thousand times more CPU per message than a stepped core, so the simulator's own storm check
// would take hours to end a run. This one limits the messages per second and link. The limit grows with the number of
// client requests, because a correct leader may send its whole log one entry at a time.
const (
	stormMessages   = 5000
	stormPerRequest = 10
)

// traffic counts the messages that a node has sent in the current second of its clock.
type traffic struct {
	second time.Duration
	sent   map[raftdef.NodeID]int
}

func (n *Node) checkStorm(to raftdef.NodeID, m *message) error {
	t := &n.traffic
	if second := n.config.Env.Now().Truncate(time.Second); t.sent == nil || second != t.second {
		*t = traffic{second, map[raftdef.NodeID]int{}}
	}
	t.sent[to]++
	if t.sent[to] > stormMessages+stormPerRequest*n.clients.requests {
		return fmt.Errorf("message storm: the program sent %d messages to %v within a second, most recently %s",
			t.sent[to], to, m.Name())
	}
	return nil
}
