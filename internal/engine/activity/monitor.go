// Package activity checks that an activity which nothing obstructs succeeds, and promptly: a catch-up, a log repair, a
// snapshot transfer, a membership change, a leadership transfer or an election.
//
// Raft guarantees only that a cluster makes progress in the end, so a finding fails only the built-in Raft, and is a
// warning for any other. An activity is compared with the earlier ones of its own run, which makes a finding depend on
// nothing but the scenario and the seed.
//
// A [Monitor] samples the cluster instead of following each event, and is shown only the messages that a healthy
// cluster rarely sends.
package activity

import (
	"time"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Cluster is the observed state of a run.
type Cluster interface {
	// Leader returns the leader of the highest term, or [raftdef.None]. known is false if roles are hidden.
	Leader() (id raftdef.NodeID, term raftdef.Term, known bool)
	// Members returns the committed configuration.
	Members() *raftdef.Configuration
	// Intact reports whether a node has the disk with which it first started, and BootedAt returns its latest start.
	Intact(id raftdef.NodeID) bool
	BootedAt(id raftdef.NodeID) time.Duration
	// Replicated returns how much of a leader's log a follower has, and how much it is due. Both are 0 if the run does
	// not show that, or if the node is no member.
	Replicated(leader, follower raftdef.NodeID) (has, due raftdef.Index)
	// Electable reports whether the nodes are a quorum of voters, by the configuration of each of them.
	Electable(nodes []raftdef.NodeID) bool
	// Report receives a finding.
	Report(*failure.Kind, failure.Fields)
}

// Timing is the subject's time scale.
type Timing struct {
	raftdef.Timeouts
	// Startup is the time that a process needs to start.
	Startup time.Duration
	// SlowDisks is the time by which the cluster's syncs exceed the default. It is a setting, so no fault records it.
	SlowDisks time.Duration
	// Connects is set if the nodes keep connections, which back off after a fault.
	Connects bool
	// PreVote is set if all nodes use it.
	PreVote bool
	// Exact is set for the built-in Raft, which attempts every transfer that it accepts.
	Exact bool
}

// Monitor checks the activities of one cluster.
type Monitor struct {
	// due is the earliest time at which [Monitor.Sample] has work.
	due     time.Duration
	world   *sim.World
	cluster Cluster
	timing  Timing

	// leader has led term since ledSince, as of the last sample.
	leader   raftdef.NodeID
	term     raftdef.Term
	ledSince time.Duration

	// clocks and followers are indexed by ID.
	clocks    []clock
	followers []follower
	election  attempt
	change    change
	transfers transfers
	// quiet holds, by name, the time of the slowest activity that was completed without a warning.
	quiet [names]time.Duration
	// scratch backs the result of [Monitor.running].
	scratch []raftdef.NodeID
}

// New returns a monitor for the nodes 1 to size.
func New(w *sim.World, c Cluster, size int, t Timing) *Monitor {
	return &Monitor{world: w, cluster: c, timing: t, clocks: make([]clock, size+1), followers: make([]follower, size+1)}
}

// Due reports whether [Monitor.Sample] must be called after the current event.
func (m *Monitor) Due(now time.Duration) bool { return now >= m.due }

// Elected is called when a node begins to lead, so that no leadership falls between two samples.
func (m *Monitor) Elected() { m.due = 0 }

// Sample checks every activity. It is due once per election timeout, and once per heartbeat during an activity.
func (m *Monitor) Sample() {
	now := m.world.Now()
	m.due = now + m.timing.ElectionMax
	leader, term, known := m.cluster.Leader()
	if leader != m.leader || term != m.term {
		m.leader, m.term, m.ledSince = leader, term, now
		for i := range m.followers {
			m.followers[i].catchUp = catchUp{}
		}
	}
	if !known {
		m.election, m.transfers.current = attempt{}, transfer{}
		return
	}
	m.sampleElection()
	m.sampleTransfer()
	for id := raftdef.NodeID(1); leader != raftdef.None && int(id) < len(m.followers); id++ {
		m.sampleFollower(id)
	}
	m.sampleChange()
}

func (m *Monitor) sampleSoon() { m.due = min(m.due, m.world.Now()+m.timing.Heartbeat) }

func (m *Monitor) timeouts(n int) time.Duration { return time.Duration(n) * m.timing.ElectionMax }

// running returns the nodes that are up. The result is valid until the next call.
func (m *Monitor) running() []raftdef.NodeID {
	m.scratch = m.scratch[:0]
	for id := raftdef.NodeID(1); int(id) < len(m.followers); id++ {
		if m.world.Up(id) {
			m.scratch = append(m.scratch, id)
		}
	}
	return m.scratch
}
