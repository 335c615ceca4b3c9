package fuzz

import (
	"time"

	"raftsim/scenarios"
)

// outageRank ranks the outage of a run. Scenarios differ in their timeouts, so it is in thousandths of an election
// timeout. If the subject shows no roles, it is the longest wait for a write.
func outageRank(m *scenarios.Measurements) time.Duration {
	if !m.Roles {
		return m.Downtime
	}
	return m.Outage * 1000 / max(m.ElectionTimeout, 1)
}

// noteOutage keeps a run if it has passed with the most severe outage so far.
func (c *Campaign) noteOutage(p *Played) {
	m, old := &p.Result.Measurements, &scenarios.Measurements{}
	if c.Options.Strategy != Timeouts || p.Result.Verdict != scenarios.Pass || outageRank(m) == 0 {
		return
	}
	if worst := c.outcome.WorstOutage; worst != nil {
		old = &worst.Result.Measurements
	}
	if m.Roles == old.Roles && outageRank(m) > outageRank(old) || m.Roles && !old.Roles {
		c.outcome.WorstOutage = p
	}
}
