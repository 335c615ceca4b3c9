package progress

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/timeline"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// This file deals with latencies, disks and timeouts that hinder elections. They are settings, so healing keeps them.
// A cluster may work in spite of them, so they matter only once it has been run and has stalled.

const settingsRemedy = "raise and widen election_timeout, or lower the latency"

// remedyForSettings returns the way out of [Quorum.TightSettings].
func (env *Env) remedyForSettings() string {
	if env.slowSync() > 0 {
		return settingsRemedy + " or the time of a sync"
	}
	return settingsRemedy
}

// slowSync returns by how much the cluster's syncs exceed the default. A vote is synced before it is sent, so that time
// counts like latency.
func (env *Env) slowSync() time.Duration { return timeline.LongestSync(env.Play) - timeline.SyncMax }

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
func (env *Env) wellLinked(candidates []raftdef.NodeID) []raftdef.NodeID {
	if env.Scenario.Network.Topology == nil {
		return candidates
	}
	base := timeline.BaseLink(env.Scenario.Network)
	for _, first := range candidates {
		group := []raftdef.NodeID{first}
		trial := Quorum{Env: env, in: make([]bool, len(env.Watch.Nodes())+1)}
		trial.in[first] = true
		for _, id := range candidates {
			thin := func(other raftdef.NodeID) bool {
				return Narrower(timeline.ConfiguredLink(env.Play, id, other), base) ||
					Narrower(timeline.ConfiguredLink(env.Play, other, id), base)
			}
			trial.Nodes = append(slices.Clip(group), id)
			if id != first && !slices.ContainsFunc(group, thin) && trial.TightSettings() == "" {
				group, trial.in[id] = trial.Nodes, true
			}
		}
		trial.Nodes = group
		if trial.suffices() && !trial.unsettled() {
			return group
		}
	}
	return candidates
}

// Narrower reports whether a link has less bandwidth than another.
func Narrower(a, b sim.Link) bool {
	return a.Bandwidth != 0 && (b.Bandwidth == 0 || a.Bandwidth < b.Bandwidth)
}

// slowestLink returns the configured link with the longest delay among the nodes and their clients.
func (q *Quorum) slowestLink() sim.Link {
	slowest := timeline.BaseLink(q.Scenario.Network)
	if q.Scenario.Network.Topology == nil {
		return slowest
	}
	for _, from := range q.Nodes {
		for _, to := range q.Nodes {
			if link := timeline.ConfiguredLink(q.Play, from, to); from != to && delayOf(link) > delayOf(slowest) {
				slowest = link
			}
		}
	}
	return slowest
}

// easyLatency returns the longest latency at which split votes are rare. It is about half of what [Env.timely]
// accepts, and is not positive if the timeouts are too tight for any network.
func (env *Env) easyLatency() time.Duration {
	c := &env.Scenario.Cluster
	spread := c.ElectionTimeout.Max - c.ElectionTimeout.Min
	return min(c.ElectionTimeout.Min-c.Heartbeat-2*timeline.SyncMax, spread-4*timeline.SyncMax) / 4
}

// TightSettings names the settings that may keep the nodes from electing or keeping a leader, or returns "".
func (q *Quorum) TightSettings() string {
	c, link := &q.Scenario.Cluster, q.slowestLink()
	timeout, delay, why := c.ElectionTimeout, usualDelay(link), ""
	switch spread := timeout.Max - timeout.Min; {
	case c.Heartbeat+2*delay+2*timeline.LongestSync(q.Play) >= timeout.Min:
		why = fmt.Sprintf("the timeouts leave no time for a round trip after a heartbeat of %v", c.Heartbeat)
	case spread < 2*(delay+q.slowSync()) || q.easyLatency() < 1:
		why = "the timeouts are too close together for one candidate to get ahead"
	case q.exceedsDeadlines(delay):
		why = "the subject's RPCs may time out"
	default:
		return ""
	}
	latency := script.DurationRange(link.Latency).String()
	if link.Tail.Chance > 0 {
		latency += fmt.Sprintf(" plus a tail of %v", script.DurationRange(link.Tail.Delay))
	}
	syncs := ""
	if q.slowSync() > 0 {
		syncs = fmt.Sprintf(", syncs of %v", c.DiskSync)
	}
	return fmt.Sprintf("with election_timeout %v%s and latency %s, %s", timeout, syncs, latency, why)
}

// exceedsDeadlines reports whether the subject's RPCs may time out at a latency.
func (env *Env) exceedsDeadlines(latency time.Duration) bool {
	cluster := env.Subject.Capabilities().Cluster
	return cluster.FitLatency(latency) < latency
}

// asConfigured reports whether no fault changes the timing of a node, or of its link to another.
func (env *Env) asConfigured(from, to raftdef.NodeID) bool {
	run, c := env.Play, &env.Scenario.Cluster
	t, link, own := run.Timeouts(from), run.World.Link(from, to), timeline.ConfiguredLink(run, from, to)
	return link.Latency == own.Latency && link.Tail == own.Tail && t.Heartbeat == c.Heartbeat &&
		t.ElectionMin == c.ElectionTimeout.Min && t.ElectionMax == c.ElectionTimeout.Max &&
		run.Timers(from).Late.Max == 0 && run.Disk(from).SyncLatency.Max <= timeline.LongestSync(run)
}
