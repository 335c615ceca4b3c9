package subject

import (
	"time"

	"raftsim/raft/raftdef"
)

// TimerBounds returns the timeouts that the core's ticks amount to, which differ from the scenario's.
func (n *node) TimerBounds() (t raftdef.Timeouts, tick time.Duration) {
	election, heartbeat := time.Duration(n.host.ElectionTicks), time.Duration(n.host.HeartbeatTicks)
	t = raftdef.Timeouts{ElectionMin: election * n.tick, ElectionMax: 2 * election * n.tick, Heartbeat: heartbeat * n.tick}
	return t, n.tick
}

// DrawsForCore reports whether the core takes its election timeouts from [Host.ElectionTimeout].
func (n *node) DrawsForCore() bool { return n.timeoutUsed }

// WallClockStepped makes the simulator keep the pace of the ticks across such a step, as a [time.Ticker] does.
func (*node) WallClockStepped(time.Duration) {}

// UnwrapCore returns the argument for [raftdef.Variant].Timers.
func (n *node) UnwrapCore() any { return n.can.core }
