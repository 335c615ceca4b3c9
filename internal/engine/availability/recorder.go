// Package availability sums up what a cluster did for its clients and its members. Package measure supplies the
// leaders and the requests, as it does for expectations; this package adds the quorum, the commits and the members.
//
// Recording causes no event, and its memory does not grow with the length of the run.
package availability

import (
	"time"

	"raftsim/internal/engine/measure"
	"raftsim/raft/raftdef"
)

// member waits until it has applied target, the commit index at the start of its wait.
type member struct {
	measure.Waits
	applied, target raftdef.Index
	// stuckSince is the last sample at which the member had advanced, or had no link to a leader.
	stuckSince time.Duration
	// seenAt is the last sample that had the member.
	seenAt time.Duration
	// reached is the index from which its lag counts.
	reached raftdef.Index
	// furthest is the moment at which it lacked the most entries. It is open until the member has caught up.
	furthest Figure[uint64]
}

// Recorder follows one run. Changes of the leader and the quorum have exact times, whereas indexes are sampled.
type Recorder struct {
	// meter receives the leaders and the requests. The next fields are its totals at the end of the recording.
	meter   *measure.Recorder
	clients measure.Clients
	totals  measure.Window
	// patience is the longest wait that a [Share] leaves out: an ordinary failover takes two election timeouts.
	patience time.Duration

	quorum, commits measure.Waits
	// quorumAt is when a quorum was last restored.
	quorumAt time.Duration
	led      bool
	commit   raftdef.Index
	// sampledAt is the time of the latest sample, and committedAt that of the latest with a new commit index.
	sampledAt, committedAt time.Duration
	// members are indexed by node ID.
	members []member

	// Every healthy follower lacks the newest entries, until a heartbeat tells it that they are committed. A member is
	// behind only if it lacks due, which was committed at least grace ago. nextDue was committed by nextDueAt.
	due, nextDue     raftdef.Index
	grace, nextDueAt time.Duration
}

// NewRecorder returns the recorder of a cluster at time 0, given its longest election timeout and the time in which a
// healthy follower learns of a commit.
func NewRecorder(meter *measure.Recorder, nodes int, electionTimeout, grace time.Duration) *Recorder {
	r := &Recorder{meter: meter, patience: 2 * electionTimeout, grace: grace, members: make([]member, nodes+1)}
	measure.ClientsOf(meter).Patience = r.patience
	r.commits.Demand(0)
	return r
}

// Quorum records whether some node can reach a quorum from now on.
func (r *Recorder) Quorum(now time.Duration, connected bool) {
	if !connected {
		r.quorum.Demand(now)
	} else if r.quorum.Waiting {
		r.quorum.Succeed(now, r.patience)
		r.quorumAt = now
	}
}

// Log records a sample of the cluster's log. led reports whether a leader reaches a quorum, and pending whether that
// leader has entries of its own term to commit. Every change of led needs a sample.
func (r *Recorder) Log(now time.Duration, led, pending bool, commit raftdef.Index) {
	advanced := commit > r.commit
	if advanced {
		r.commit, r.committedAt = commit, now
	}
	if advanced || led && !pending {
		earliest := now
		if r.led { // the success may have directly followed the previous sample
			earliest = r.sampledAt
		}
		r.commits.Succeed(earliest, r.patience)
	}
	if !led || pending {
		r.commits.Demand(now)
	}
	switch {
	case !led || !r.led: // followers learn of no commit without a leader
		r.due, r.nextDue, r.nextDueAt = 0, commit, now
	case now-r.nextDueAt >= r.grace:
		r.due, r.nextDue, r.nextDueAt = r.nextDue, commit, now
	}
	r.led, r.sampledAt = led, now
}

// Member adds a running member to the latest sample. commit is the leader's commit index, or 0 without a leader.
func (r *Recorder) Member(id raftdef.NodeID, applied, commit raftdef.Index, linked func(raftdef.NodeID) bool) {
	m, now := &r.members[id], r.sampledAt
	switch {
	case !m.Waiting:
	case applied >= m.target:
		m.Succeed(m.seenAt, r.patience)
	case !r.led && r.commits.Since-m.Since < r.patience/4:
		m.Waiting = false // no follower learns of the last commits of a lost leader
	case applied != m.applied || !r.led || !linked(id):
		m.stuckSince = now
	}
	if !m.Waiting && applied < commit {
		m.Demand(now)
		m.target, m.stuckSince = commit, now
	}
	m.applied, m.seenAt = applied, now
}

// Lag records the index that a member has reached, running or not, and reports whether it is behind. While it is, each
// change of that index needs a call.
func (r *Recorder) Lag(now time.Duration, id raftdef.NodeID, reached, commit raftdef.Index) bool {
	m, lowest := &r.members[id], reached
	if m.furthest.Open {
		lowest = min(reached, m.reached)
	}
	behind := reached < r.due || r.due == 0 && m.furthest.Open && reached < r.nextDue
	if behind || m.furthest.Open {
		m.furthest.keepWorse(lagOf(now, id, lowest, max(commit, r.commit)))
	}
	m.reached, m.furthest.Open = reached, behind
	return behind
}

// lagOf returns the committed entries that a member lacks.
func lagOf(now time.Duration, id raftdef.NodeID, reached, commit raftdef.Index) Figure[uint64] {
	return Figure[uint64]{Value: uint64(commit - min(reached, commit)), Of: uint64(commit), At: now, Name: id.String()}
}

// Absent adds a node to the latest sample that is no running member, or whose progress is unknown.
func (r *Recorder) Absent(id raftdef.NodeID) {
	m := &r.members[id]
	m.reached = r.commit // it may advance unseen
	m.Succeed(m.seenAt, r.patience)
}
