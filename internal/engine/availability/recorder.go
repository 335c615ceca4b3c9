// Package availability measures when a cluster committed entries, answered its clients and kept its members up to date.
//
// A wait lasts from the first unmet demand to the next success. Only a wait of more than two election timeouts counts
// as unavailability, because an ordinary failover takes up to that long. Recording causes no event, and its memory does
// not grow with the length of the run.
package availability

import (
	"time"

	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

// clock follows the waits for one service.
type clock struct {
	// used is set by the first demand, and served by the first success.
	used, served, waiting bool
	since                 time.Duration
	// down is the sum of the long waits that have ended, and downUntil the end of the latest.
	down, downUntil time.Duration
	longest         Wait
}

func (c *clock) demand(now time.Duration) {
	if !c.waiting {
		c.used, c.waiting, c.since = true, true, now
	}
}

func (c *clock) succeed(now, patience time.Duration) {
	if c.waiting {
		c.add(Wait{Start: c.since, Length: now - c.since}, patience)
	}
	c.served, c.waiting = true, false
}

func (c *clock) add(w Wait, patience time.Duration) {
	if w.Length > patience {
		c.down += w.Length
		c.downUntil = w.Start + w.Length
	}
	if w.Length > c.longest.Length {
		c.longest = w
	}
}

// requests is the clock of a kind of request. Giving up does not end a wait.
type requests struct {
	clock
	inFlight int
	// gaveUpAt is when the latest request was abandoned.
	gaveUpAt time.Duration
}

func (q *requests) begin(now time.Duration) {
	q.inFlight++
	q.demand(now)
}

func (q *requests) end(now, patience time.Duration, answered bool) {
	q.inFlight--
	if !answered {
		q.gaveUpAt = now
		return
	}
	q.succeed(now, patience)
	if q.inFlight > 0 {
		q.demand(now)
	}
}

// lastDemand returns the last moment at which a client was waiting. Nothing is known of the service after that.
func (q *requests) lastDemand(now time.Duration) time.Duration {
	if q.inFlight > 0 {
		return now
	}
	return q.gaveUpAt
}

type request struct {
	active bool
	since  time.Duration
	// kind is nil while the client opens a session.
	kind *requests
}

// member waits until it has applied target, the commit index at the start of its wait.
type member struct {
	clock
	applied, target raftdef.Index
	// stuckSince is the last sample at which the member had advanced, or had no link to a leader.
	stuckSince time.Duration
	// behindAt is the last sample of the current wait.
	behindAt time.Duration
}

// Recorder follows one run. Requests and changes of leader have exact times, whereas indexes are sampled.
type Recorder struct {
	patience time.Duration

	quorum, commits clock
	// quorumAt is when a quorum was last restored.
	quorumAt time.Duration
	led      bool
	commit   raftdef.Index
	// sampledAt is the time of the latest sample, and committedAt that of the latest with a new commit index.
	sampledAt, committedAt time.Duration
	// members are indexed by node ID.
	members []member

	// all includes the requests for a session.
	all, writes, reads requests
	clients            []request
	asked, answered    uint64
	refused            uint64
	latency            time.Duration
}

// NewRecorder returns the recorder of a cluster at time 0, given its longest election timeout.
func NewRecorder(nodes int, electionTimeout time.Duration) *Recorder {
	r := &Recorder{patience: 2 * electionTimeout, members: make([]member, nodes+1)}
	r.commits.demand(0)
	return r
}

// Begin records a request. The operation that follows [kv.Open] is part of the same request.
func (r *Recorder) Begin(now time.Duration, client int, op kv.Op) {
	for len(r.clients) <= client {
		r.clients = append(r.clients, request{})
	}
	q := &r.clients[client]
	if !q.active {
		*q = request{active: true, since: now}
		r.asked++
		r.all.begin(now)
	}
	switch op {
	case kv.Open:
		return
	case kv.Get:
		q.kind = &r.reads
	default:
		q.kind = &r.writes
	}
	q.kind.begin(now)
}

// End records that a request was answered, or that its client gave up.
func (r *Recorder) End(now time.Duration, client int, answered bool) {
	q := r.clients[client]
	r.clients[client] = request{}
	if answered {
		r.shareOutage(now)
	}
	r.all.end(now, r.patience, answered)
	if q.kind != nil {
		q.kind.end(now, r.patience, answered)
	}
	if answered {
		r.answered++
		r.latency += now - q.since
	}
}

// shareOutage counts a period without answers and commits against both writes and reads, when its first answer
// arrives. Blocked clients send no further requests, so one kind may have had no demand.
func (r *Recorder) shareOutage(now time.Duration) {
	start, c := r.all.since, &r.commits
	noCommits := c.downUntil > start || c.waiting && now-c.since > r.patience
	if now-start <= r.patience || !noCommits {
		return
	}
	for _, kind := range [...]*requests{&r.writes, &r.reads} {
		if kind.waiting {
			kind.down += max(kind.since-start, 0)
		} else {
			kind.down += now - start
		}
	}
}

// Refuse records that the next answer rejects a write.
func (r *Recorder) Refuse() { r.refused++ }

// Quorum records whether some node can reach a quorum from now on.
func (r *Recorder) Quorum(now time.Duration, connected bool) {
	if !connected {
		r.quorum.demand(now)
	} else if r.quorum.waiting {
		r.quorum.succeed(now, r.patience)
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
		r.commits.succeed(earliest, r.patience)
	}
	if !led || pending {
		r.commits.demand(now)
	}
	r.led, r.sampledAt = led, now
}

// Member adds a running member to the latest sample. commit is the leader's commit index, or 0 without a leader.
func (r *Recorder) Member(id raftdef.NodeID, applied, commit raftdef.Index, linked func(raftdef.NodeID) bool) {
	m, now := &r.members[id], r.sampledAt
	switch {
	case !m.waiting:
	case applied >= m.target:
		m.succeed(m.behindAt, r.patience)
	case !r.led && r.commits.since-m.since < r.patience/4:
		m.waiting = false // no follower learns of the last commits of a lost leader
	case applied != m.applied || !r.led || !linked(id):
		m.stuckSince = now
	}
	if !m.waiting && applied < commit {
		m.demand(now)
		m.target, m.stuckSince = commit, now
	}
	m.applied, m.behindAt = applied, now
}

// Absent adds a node to the latest sample that is no running member, or whose progress is unknown.
func (r *Recorder) Absent(id raftdef.NodeID) {
	m := &r.members[id]
	m.succeed(m.behindAt, r.patience)
}
