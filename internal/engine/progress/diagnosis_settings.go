package progress

import (
	"fmt"
	"time"

	"raftsim/internal/engine/timeline"
	"raftsim/internal/engine/workload"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// expiryRounds bounds the time between two expired sessions of a client that a working cluster keeps answering.
const expiryRounds = 4

// sessionsTooShort reports whether the new client's sessions keep expiring, as session_ttl allows: a commit and a round
// trip to the client lie between the start of a session and its first write.
func (p *Check) sessionsTooShort() bool {
	ttl, delay := p.Scenario.Cluster.SessionTTL, usualDelay(p.slowestLink())
	return ttl > 0 && ttl < 4*delay+2*timeline.LongestSync(p.Play) &&
		workload.ExpiredSince(p.Probe, p.now()-expiryRounds*p.Round(p.Nodes, delay))
}

func (p *Check) blameSessions() {
	why := fmt.Sprintf("with session_ttl %v and latency %v, a new client's sessions expire before it is served",
		p.Scenario.Cluster.SessionTTL, script.DurationRange(p.slowestLink().Latency))
	p.giveUpForSettings(why, "raise session_ttl")
}

// blameSettings records a stall that [Quorum.TightSettings] may account for.
func (p *Check) blameSettings(s stall) {
	why := fmt.Sprintf("%s; after %v, %s", p.TightSettings(), p.within.Round(time.Millisecond), s.fields.Expand(s.symptom))
	p.Exempt(exemptTimeouts)
	p.giveUpForSettings(why, p.remedyForSettings())
}

// giveUpForSettings ends the check. A run that has asked for progress is inconclusive, even if it is generated, because
// a generator's own settings allow progress.
func (p *Check) giveUpForSettings(why, remedy string) {
	p.Held, p.Lack, p.Hopeless = false, why, false
	p.Watch.Note("liveness: %s", why)
	if p.Liveness != nil {
		p.CannotCheck(capability.Gap{Reason: why, Remedy: remedy}, true)
	}
}

// Latency returns the longest latency that the scenario sets between some nodes.
func (env *Env) Latency(nodes []raftdef.NodeID) time.Duration {
	longest := env.Scenario.Network.Latency.Max
	for _, from := range nodes {
		for _, to := range nodes {
			link := env.Play.Link(from, to)
			longest = max(longest, link.Latency.Max+link.Tail.Delay.Max)
		}
	}
	return longest
}

// Round returns the length of a round among some nodes.
func (env *Env) Round(nodes []raftdef.NodeID, latency time.Duration) time.Duration {
	timeout := max(env.Scenario.Cluster.ElectionTimeout.Max, env.Scenario.Cluster.Lease)
	for _, id := range nodes {
		timeout = max(timeout, env.Play.Timeouts(id).ElectionMax, env.Play.Disk(id).SyncLatency.Max)
	}
	return timeout + 2*(latency+env.slowSync())
}

// hindered reports whether the hindrance may account for a stall.
func (p *Check) hindered(s stall, elections *electionWatch) bool {
	if p.hindrance == "" || s.kind == stuckDown {
		return false
	}
	delay := delayOf(p.slowestLink())
	// A request takes two round trips, and a program may give up on it earlier.
	impatient := !p.Watch.Capabilities().Has(capability.Logs) && p.Probe != nil && !p.Probe.Done() &&
		4*delay > p.Scenario.Cluster.ElectionTimeout.Max
	return !elections.settled(p) || p.exceedsDeadlines(delay) || impatient
}
