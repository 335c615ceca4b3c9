package subject

import (
	"time"

	"raftsim/raft"
)

// TimerBounds returns the timeouts that the core's ticks amount to, which differ from the scenario's.
func (n *node) TimerBounds() (t raft.Timeouts, tick time.Duration) {
	election, heartbeat := time.Duration(n.host.ElectionTicks), time.Duration(n.host.HeartbeatTicks)
	t = raft.Timeouts{ElectionMin: election * n.tick, ElectionMax: 2 * election * n.tick, Heartbeat: heartbeat * n.tick}
	return t, n.tick
}
