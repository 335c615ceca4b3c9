package capability

import "time"

// Heartbeat returns the heartbeat interval that the nodes use if a scenario asks for one, with a minimum election
// timeout.
func (s Set) Heartbeat(election, heartbeat time.Duration) time.Duration {
	switch {
	case s.ElectionTicks > 0:
		tick := election / time.Duration(s.ElectionTicks)
		return tick * time.Duration(HeartbeatTicks(s.ElectionTicks, tick, heartbeat))
	case s.MinHeartbeats > 0:
		return min(heartbeat, election/time.Duration(s.MinHeartbeats))
	}
	return heartbeat
}

// HeartbeatTicks rounds a heartbeat interval to a positive number of ticks below the election timeout.
func HeartbeatTicks(electionTicks int, tick, heartbeat time.Duration) int {
	return max(1, min(electionTicks-1, int((heartbeat+tick/2)/max(tick, 1))))
}
