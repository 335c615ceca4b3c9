package measure

import "time"

// Released packages expose the methods of Recorder, so these stay although raftsim does not call them.

// TrackService has no effect. Results show a scenario's availability without it.
func (r *Recorder) TrackService(from, patience time.Duration) {}

// Leaderless returns for how long the cluster has had no leader.
func (r *Recorder) Leaderless(now time.Duration) time.Duration {
	if r.led {
		return 0
	}
	return now - r.leaderLost
}
