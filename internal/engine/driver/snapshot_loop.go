package driver

import "time"

// A follower that installs one snapshot again and again costs much CPU time in each virtual second. Once it has done so
// loopInstalls times and for an election timeout, a wait ends after furtherInstalls more. The test then misses its
// situation, and the progress check decides whether the loop is a failure.
const loopInstalls, furtherInstalls = 100, 20

const snapshotLoops = "a follower kept installing the same snapshot"

// snapshotLoop follows the repeated installations during a test.
type snapshotLoop struct {
	// since is when the count of repetitions was last 0.
	since time.Duration
	// endedWait is set once a wait has been cut short. No situation counts after that, but a wrong answer still fails.
	endedWait bool
}

// endless reports whether a wait should end, given the count of repetitions at its start and now.
func (l *snapshotLoop) endless(before, repeats uint64, now, timeout time.Duration) bool {
	if repeats == 0 {
		l.since = now
	}
	return repeats >= max(loopInstalls, before+furtherInstalls) && now-l.since >= timeout
}

// reinstalls counts the arrivals of snapshots that their receivers had installed, and have not got beyond.
func (d *Driver) reinstalls() (count uint64) {
	if d.watch.SnapshotsSent() == 0 {
		return 0
	}
	for _, n := range d.watch.Nodes() {
		state, _ := d.watch.Wire(n.ID)
		count += state.Snapshot.Repeats
	}
	return count
}
