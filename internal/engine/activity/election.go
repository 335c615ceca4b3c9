package activity

import (
	"slices"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/fault"
	"raftsim/raft/raftdef"
)

// Elections fail by chance, so they get these further timeouts. Without PreVote, a candidate whose log is too short
// takes votes that a cluster with absent voters cannot spare.
const splitVoteTimeouts, absentVoterTimeouts = 6, 40

func (m *Monitor) sampleElection() {
	a := &m.election
	if m.leader != raftdef.None {
		m.complete(a, electionName)
		return
	}
	if !a.active {
		*a = m.begin()
	}
	nodes := m.running()
	if !m.unobstructed(a, nodes...) {
		return
	}
	// A server may discover its peers at its own pace before its first election.
	forming := m.timing.Connects && m.ledSince == 0
	if forming || !m.cluster.Electable(nodes) || !m.timeoutsSpread(nodes) {
		a.since = m.world.Now()
		return
	}
	slack := m.timeouts(splitVoteTimeouts)
	absent := func(v raftdef.Member) bool { return !m.world.Up(v.ID) }
	if !m.timing.PreVote && slices.ContainsFunc(m.cluster.Members().Voters, absent) {
		slack = m.timeouts(absentVoterTimeouts)
	}
	if m.slow(a, electionName, slack) {
		m.warn(a, electionName, ElectionSlow, failure.Fields{Group: slices.Clone(nodes)})
	}
}

// timeoutsSpread reports whether the first candidate's request usually arrives before another node times out.
func (m *Monitor) timeoutsSpread(nodes []raftdef.NodeID) bool {
	spread, sync := m.timing.ElectionMax-m.timing.ElectionMin, fault.SlowSync+m.timing.SlowDisks
	for _, from := range nodes {
		for _, to := range nodes {
			if from != to && (m.world.Link(from, to).Latency.Max+sync)*time.Duration(3*len(nodes)) > spread {
				return false
			}
		}
	}
	return true
}
