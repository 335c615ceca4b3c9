package activity

import (
	"fmt"
	"time"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// name is a kind of activity. A catch-up becomes a repair with its first rejection, and then perhaps a snapshot.
type name uint8

const (
	catchUpName name = iota
	repairName
	snapshotName
	changeName
	electionName
	names
)

func (n name) String() string {
	return [names]string{"catch-up", "log repair", "snapshot transfer", "membership change", "election"}[n]
}

const (
	// An activity is slow once it takes slowFactor times as long as the earlier ones, and leastTimeouts. The latter
	// leaves time for retries that wait for a timeout.
	slowFactor, leastTimeouts = 10, 4
	// idleTimeouts is how long an activity may take without a step forward, even if there is none to compare it with.
	idleTimeouts = 10
)

// attempt times one activity. The zero value is none.
type attempt struct {
	active, warned bool
	// began is its first sample, and advanced its latest step forward.
	began, advanced time.Duration
	calm
	// steps counts the samples that have shown such a step.
	steps int
}

func (m *Monitor) begin() attempt {
	now := m.world.Now()
	return attempt{active: true, began: now, calm: calm{since: now}}
}

func (a *attempt) advance(now time.Duration) { a.advanced, a.steps = now, a.steps+1 }

// unobstructed updates the time since which nothing has obstructed an activity among some nodes, and reports whether
// that time has come.
func (m *Monitor) unobstructed(a *attempt, nodes ...raftdef.NodeID) bool {
	m.sampleSoon()
	c := m.calmAmong(nodes)
	a.since, a.retried = max(a.since, c.since), max(a.retried, c.retried)
	if m.timing.Connects && a.since > a.began { // a backoff grows throughout a series of faults
		a.retried = max(a.retried, a.since+(a.since-a.began))
	}
	return a.since < m.world.Now()
}

// complete ends an activity, and keeps its time for comparison.
func (m *Monitor) complete(a *attempt, n name) {
	if a.active && !a.warned {
		m.quiet[n] = max(m.quiet[n], m.world.Now()-a.since)
	}
	*a = attempt{}
}

// slow reports whether an unobstructed activity has exceeded its limit plus some slack. Each step forward may wait for
// a heartbeat and its reply, so a long backlog is not slow.
func (m *Monitor) slow(a *attempt, n name, slack time.Duration) bool {
	now, start := m.world.Now()-slack, max(a.since, a.retried)
	limit := max(slowFactor*m.quiet[n], m.timeouts(leastTimeouts)) + 2*time.Duration(a.steps)*m.timing.Heartbeat
	return m.quiet[n] > 0 && now-start > limit || now-max(start, a.advanced) > m.timeouts(idleTimeouts)
}

// warn reports an activity once.
func (m *Monitor) warn(a *attempt, n name, k *failure.Kind, f failure.Fields) {
	if a.warned {
		return
	}
	a.warned = true
	f.Name, f.Leader, f.Term = n.String(), m.leader, m.term
	f.From, f.To, f.Duration = a.since, m.world.Now(), rounded(m.world.Now()-a.since)
	if m.quiet[n] > 0 {
		f.OtherText = fmt.Sprintf(" (earlier ones took up to %v)", rounded(m.quiet[n]))
	}
	m.cluster.Report(k, f)
}

func rounded(d time.Duration) time.Duration { return max(d.Round(time.Millisecond), time.Millisecond) }
