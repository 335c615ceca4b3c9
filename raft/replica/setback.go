package replica

import (
	"errors"
	"fmt"
	"time"

	"raftsim/raft"
	"raftsim/raft/snapshot"
)

// setback is what there is to know about snapshots that could not be written. The log does without them and grows; another try is made
// after a pause, which gets longer. It begins short: a leader's snapshot is what a node cannot go on without, and the others may need its vote.
type setback struct {
	// err is why the last one failed; nil when none has failed since one was written.
	err error
	// failures counts all of them.
	failures int
	at       time.Duration
	pause    time.Duration
}

const (
	firstSetback   = time.Second
	longestSetback = time.Minute
)

// lasts says whether it is too early for another try. A clock that was set back makes none wait.
func (s *setback) lasts(now time.Duration) bool {
	return s.err != nil && now >= s.at && now-s.at < s.pause
}

// snapshotFailed takes in that a snapshot could not be written.
func (r *Replica) snapshotFailed(err error) {
	s := &r.setback
	s.err, s.at = err, r.env.Now()
	s.failures++
	s.pause = min(max(firstSetback, 2*s.pause), longestSetback)
	if r.env.Logging() {
		r.env.Log(fmt.Sprintf("Node %v goes on without a new snapshot, and tries again in %v: %v", r.id, s.pause, err))
	}
	r.compacted = r.snaps.Latest()
	if failed := (*snapshot.FailedError)(nil); errors.As(err, &failed) && failed.Snapshot.Index > r.core.Applied() {
		r.keepArrived(failed.Snapshot)
	}
}

// keepArrived keeps a leader's snapshot to be written, unless there is a later one.
func (r *Replica) keepArrived(s *raft.Snapshot) {
	if r.arrived == nil || r.arrived.Index < s.Index {
		r.arrived = s
	}
}

// SnapshotFailure returns the number of failed snapshot writes and the last error. The error is nil if a later write
// succeeded.
func (r *Replica) SnapshotFailure() (failures int, err error) {
	return r.setback.failures, r.setback.err
}
