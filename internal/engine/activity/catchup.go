package activity

import (
	"time"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// A catch-up keeps failing after this many setbacks in a row, over at least this many election timeouts.
const mostSetbacks, setbackTimeouts = 6, 2

type follower struct {
	catchUp
	exchange Exchange
	// has is the end of the follower's copy of a leader's log, as of the last sample.
	has raftdef.Index
}

// catchUp is the replication to a follower within one leadership.
type catchUp struct {
	attempt
	name name
	// goal is the entry that the follower was due at the last sample before the attempt.
	goal raftdef.Index
	// lowest is the lowest previous index that it has rejected, if searching is set.
	lowest    raftdef.Index
	searching bool
	// snapshot is the index of the latest snapshot that was sent to its end.
	snapshot raftdef.Index
	// stepped and failed record the messages since the last sample.
	stepped, failed bool
	// setbacks counts the samples with only failures, from failingSince on. Many messages may be in flight, so a count of
	// rejections would not show that the leader has tried again.
	setbacks     int
	failingSince time.Duration
}

// rejected notes a rejection. The search for a matching entry advances while it moves back through the entries that the
// follower has not acknowledged.
func (c *catchUp) rejected(prev, acknowledged raftdef.Index) {
	c.name = max(c.name, repairName)
	if (!c.searching || prev < c.lowest) && prev > acknowledged {
		c.lowest, c.searching, c.stepped = prev, true, true
	} else {
		c.failed = true
	}
}

// sentSnapshot notes a part of a snapshot. Once a whole one has been sent, any other is a retry, until the follower's
// log grows.
func (c *catchUp) sentSnapshot(index raftdef.Index, partial bool) {
	c.name, c.stepped = snapshotName, c.stepped || c.snapshot == 0 || partial && index > c.snapshot
	if !partial {
		c.snapshot = max(index, 1)
	}
}

// SentNewChunk notes a step of a snapshot transfer whose messages have no offsets, so that each looks like a retry.
func (m *Monitor) SentNewChunk(to raftdef.NodeID) { m.followers[to].stepped = true }

func (m *Monitor) sampleFollower(id raftdef.NodeID) {
	f, now := &m.followers[id], m.world.Now()
	if id == m.leader {
		f.exchange = Exchange{}
		return
	}
	has, due := m.cluster.Replicated(m.leader, id)
	if has > f.has {
		f.stepped, f.searching, f.snapshot = true, false, 0
		f.exchange = Exchange{}
	}
	f.has = has
	if due == 0 || has >= f.goal {
		m.complete(&f.attempt, f.name)
		f.catchUp = catchUp{goal: due}
		return
	}
	if !f.active {
		f.attempt = m.begin()
	}
	unobstructed := m.unobstructed(&f.attempt, m.leader, id)
	if f.stepped {
		f.advance(now)
		m.change.advance(now) // it may wait for this follower
	}
	if !unobstructed { // a fault may undo any step
		f.searching, f.snapshot = false, 0
	}
	if f.stepped || f.since >= f.failingSince || f.setbacks == 0 {
		f.setbacks, f.failingSince = 0, now
	}
	if f.failed && !f.stepped {
		f.setbacks++
	}
	fails := f.failed && f.setbacks >= mostSetbacks && now-f.failingSince >= m.timeouts(setbackTimeouts)
	f.stepped, f.failed = false, false
	if !unobstructed || !fails && !m.slow(&f.attempt, f.name, 0) {
		return
	}
	kind := CatchUpSlow
	if fails {
		kind = CatchUpFails
	}
	m.warn(&f.attempt, f.name, kind,
		failure.Fields{Node: id, Peer: m.leader, Last: has, OtherLast: due, Stall: failure.StallBehind})
}
