package activity

import (
	"slices"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/util/lists"
	"raftsim/raft/raftdef"
)

// stableTime is how long a server may wait for its members to be stable before it accepts a change.
const stableTime = 10 * time.Second

// change covers the pending membership changes together, because one may wait for another. A leader may refuse a single
// request, so the attempt lasts only while requests are repeated.
type change struct {
	attempt
	first raftdef.Change
	// joining lists the nodes that are to be members, and leaving those that are not to vote.
	joining, leaving []raftdef.NodeID
	// touched is the latest request or commit, or 0.
	touched time.Duration
}

// ChangeRequested is called for each request for a membership change, also a repeated one.
func (m *Monitor) ChangeRequested(request *raftdef.Change) {
	c := &m.change
	if !m.changing() {
		*c = change{attempt: m.begin(), first: *request}
	}
	c.joining = lists.AppendNew(lists.AppendNew(c.joining, request.Join...), request.Learn...)
	c.leaving = lists.AppendNew(lists.AppendNew(c.leaving, request.Remove...), request.Learn...)
	c.touched = m.world.Now()
	m.sampleSoon()
}

// ChangeCommitted is called when a requested change is confirmed.
func (m *Monitor) ChangeCommitted() {
	m.complete(&m.change.attempt, changeName)
	m.change.touched = m.world.Now()
}

func (m *Monitor) changing() bool {
	return m.change.active && m.world.Now()-m.change.touched <= 2*m.timing.Heartbeat
}

func (m *Monitor) sampleChange() {
	c := &m.change
	if !m.changing() {
		return
	}
	members, nodes := m.cluster.Members(), slices.Clone(c.joining)
	for _, v := range slices.Concat(members.Voters, members.Outgoing, members.Learners) {
		nodes = lists.AppendNew(nodes, v.ID)
	}
	// A leader may insist on a transfer before it leaves, and not every Raft demotes voters.
	optional := func(id raftdef.NodeID) bool {
		return id == m.leader || members.Voter(id) && slices.Contains(c.joining, id)
	}
	c.since = max(c.since, m.ledSince)
	if m.leader == raftdef.None || slices.ContainsFunc(c.leaving, optional) || m.transfers.current.to != raftdef.None {
		c.since = m.world.Now()
	}
	var slack time.Duration
	if m.timing.Connects {
		slack = stableTime + m.timing.Startup
	}
	if m.unobstructed(&c.attempt, nodes...) && m.slow(&c.attempt, changeName, slack) {
		m.warn(&c.attempt, changeName, ChangeSlow, failure.Fields{Node: m.leader, Text: c.first.String()})
	}
}
