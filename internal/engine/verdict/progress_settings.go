package verdict

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/timeline"
	"raftsim/internal/engine/workload"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// This file deals with latencies, disks and timeouts that hinder elections. They are settings, so healing keeps them.
// A cluster may work in spite of them, so they matter only once it has been run and has stalled.

const settingsRemedy = "raise and widen election_timeout, or lower the latency"

// remedyForSettings returns the way out of [progress.tightSettings].
func (p *progress) remedyForSettings() string {
	if p.slowSync() > 0 {
		return settingsRemedy + " or the time of a sync"
	}
	return settingsRemedy
}

// slowSync returns by how much the cluster's syncs exceed the default. A vote is synced before it is sent, so that time
// counts like latency.
func (p *progress) slowSync() time.Duration { return timeline.LongestSync(p.r.play) - timeline.SyncMax }

func delayOf(l sim.Link) time.Duration { return l.Latency.Max + l.Tail.Delay.Max }

// usualDelay leaves out a rare tail, because a late message is no worse than a lost one.
func usualDelay(l sim.Link) time.Duration {
	if l.Loss+l.Tail.Chance > maxLoss {
		return delayOf(l)
	}
	return l.Latency.Max
}

// wellLinked returns a quorum among the candidates whose configured links hinder nothing, or else all candidates. A
// cluster with one remote node works, and the check must not break it by isolating one of the others.
func (p *progress) wellLinked(candidates []raftdef.NodeID) []raftdef.NodeID {
	r := p.r
	if r.scenario.Network.Topology == nil {
		return candidates
	}
	base := timeline.BaseLink(r.scenario.Network)
	for _, first := range candidates {
		group := []raftdef.NodeID{first}
		trial := progress{r: r, in: make([]bool, len(r.watch.Nodes())+1)}
		trial.in[first] = true
		for _, id := range candidates {
			thin := func(other raftdef.NodeID) bool {
				return narrower(timeline.ConfiguredLink(r.play, id, other), base) ||
					narrower(timeline.ConfiguredLink(r.play, other, id), base)
			}
			trial.nodes = append(slices.Clip(group), id)
			if id != first && !slices.ContainsFunc(group, thin) && trial.tightSettings() == "" {
				group, trial.in[id] = trial.nodes, true
			}
		}
		trial.nodes = group
		if trial.suffices() && !trial.unsettled() {
			return group
		}
	}
	return candidates
}

// narrower reports whether a link has less bandwidth than another.
func narrower(a, b sim.Link) bool {
	return a.Bandwidth != 0 && (b.Bandwidth == 0 || a.Bandwidth < b.Bandwidth)
}

// slowestLink returns the configured link with the longest delay among the nodes and their clients.
func (p *progress) slowestLink() sim.Link {
	slowest := timeline.BaseLink(p.r.scenario.Network)
	if p.r.scenario.Network.Topology == nil {
		return slowest
	}
	for _, from := range p.nodes {
		for _, to := range p.nodes {
			if link := timeline.ConfiguredLink(p.r.play, from, to); from != to && delayOf(link) > delayOf(slowest) {
				slowest = link
			}
		}
	}
	return slowest
}

// easyLatency returns the longest latency at which split votes are rare. It is about half of what [progress.timely]
// accepts, and is not positive if the timeouts are too tight for any network.
func (p *progress) easyLatency() time.Duration {
	c := &p.r.scenario.Cluster
	spread := c.ElectionTimeout.Max - c.ElectionTimeout.Min
	return min(c.ElectionTimeout.Min-c.Heartbeat-2*timeline.SyncMax, spread-4*timeline.SyncMax) / 4
}

// tightSettings names the settings that may keep the nodes from electing or keeping a leader, or returns "".
func (p *progress) tightSettings() string {
	c, link := &p.r.scenario.Cluster, p.slowestLink()
	timeout, delay, why := c.ElectionTimeout, usualDelay(link), ""
	switch spread := timeout.Max - timeout.Min; {
	case c.Heartbeat+2*delay+2*timeline.LongestSync(p.r.play) >= timeout.Min:
		why = fmt.Sprintf("the timeouts leave no time for a round trip after a heartbeat of %v", c.Heartbeat)
	case spread < 2*(delay+p.slowSync()) || p.easyLatency() < 1:
		why = "the timeouts are too close together for one candidate to get ahead"
	case p.exceedsDeadlines(delay):
		why = "the subject's RPCs may time out"
	default:
		return ""
	}
	latency := script.DurationRange(link.Latency).String()
	if link.Tail.Chance > 0 {
		latency += fmt.Sprintf(" plus a tail of %v", script.DurationRange(link.Tail.Delay))
	}
	syncs := ""
	if p.slowSync() > 0 {
		syncs = fmt.Sprintf(", syncs of %v", c.DiskSync)
	}
	return fmt.Sprintf("with election_timeout %v%s and latency %s, %s", timeout, syncs, latency, why)
}

// exceedsDeadlines reports whether the subject's RPCs may time out at a latency.
func (p *progress) exceedsDeadlines(latency time.Duration) bool {
	cluster := p.r.opts.Subject.Capabilities().Cluster
	return cluster.FitLatency(latency) < latency
}

// asConfigured reports whether no fault changes the timing of a node, or of its link to another.
func (p *progress) asConfigured(from, to raftdef.NodeID) bool {
	run, c := p.r.play, &p.r.scenario.Cluster
	t, link, own := run.Timeouts(from), run.World.Link(from, to), timeline.ConfiguredLink(run, from, to)
	return link.Latency == own.Latency && link.Tail == own.Tail && t.Heartbeat == c.Heartbeat &&
		t.ElectionMin == c.ElectionTimeout.Min && t.ElectionMax == c.ElectionTimeout.Max &&
		run.Timers(from).Late.Max == 0 && run.Disk(from).SyncLatency.Max <= timeline.LongestSync(run)
}

// slowElectionsTime returns the further time that healed nodes get if their settings make split votes common, or 0.
func (p *progress) slowElectionsTime() time.Duration {
	link := p.slowestLink()
	delay := delayOf(link)
	c := &p.r.scenario.Cluster
	futile := 2*link.Latency.Min+c.DiskSync.Min >= c.ElectionTimeout.Max // every vote arrives too late
	if !p.healed || delay+p.slowSync() <= p.easyLatency() || futile {
		return 0
	}
	return maxExtensions * progressRounds * p.round(p.nodes, delay)
}

// expiryRounds bounds the time between two expired sessions of a client that a working cluster keeps answering.
const expiryRounds = 4

// sessionsTooShort reports whether the new client's sessions keep expiring, as session_ttl allows: a commit and a round
// trip to the client lie between the start of a session and its first write.
func (p *progress) sessionsTooShort() bool {
	r := p.r
	ttl, delay := r.scenario.Cluster.SessionTTL, usualDelay(p.slowestLink())
	return ttl > 0 && ttl < 4*delay+2*timeline.LongestSync(r.play) &&
		workload.ExpiredSince(p.probe, r.Now()-expiryRounds*p.round(p.nodes, delay))
}

func (p *progress) blameSessions() {
	why := fmt.Sprintf("with session_ttl %v and latency %v, a new client's sessions expire before it is served",
		p.r.scenario.Cluster.SessionTTL, script.DurationRange(p.slowestLink().Latency))
	p.giveUpForSettings(why, "raise session_ttl")
}

// blameSettings records a stall that [progress.tightSettings] may account for.
func (p *progress) blameSettings(s stall) {
	why := fmt.Sprintf("%s; after %v, %s", p.tightSettings(), p.within.Round(time.Millisecond), s.fields.Expand(s.symptom))
	p.exempt(exemptTimeouts)
	p.giveUpForSettings(why, p.remedyForSettings())
}

// giveUpForSettings ends the check. A run that has asked for progress is inconclusive, even if it is generated, because
// a generator's own settings allow progress.
func (p *progress) giveUpForSettings(why, remedy string) {
	r := p.r
	p.held, p.lack, p.hopeless = false, why, false
	r.watch.Note("liveness: %s", why)
	if r.expect.liveness != nil {
		r.cannotCheck(script.Progress, capability.Gap{Reason: why, Remedy: remedy})
		r.check(script.Progress).Need = obligation.Always
	}
}
