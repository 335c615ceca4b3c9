package trial

import (
	"cmp"
	"time"

	"raftsim/internal/hosts/server"
	"raftsim/internal/model/capability"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// This file finds out how slow a network, and how early a fault, a server can be expected to cope with.

const (
	// deadlineShare is the ratio of an RPC's deadline to the latency that fits it. A call on a new connection takes
	// three round trips.
	deadlineShare = 10
	// slowLatency is twice the longest base latency of a generated scenario.
	slowLatency = 60 * time.Millisecond
	// minLatency is the latency of the start-up check itself.
	minLatency = time.Millisecond
	// probeRounds bounds the wait for an election, in election timeouts.
	probeRounds = 12
	// fastShare is the ratio of the election timeout to a latency that cannot explain repeated split votes. A round trip
	// then takes a tenth of the timeout, as the Raft paper requires (§5.6).
	fastShare = 20
	// controlFailovers allows for a failover that succeeds by chance.
	controlFailovers = 2
)

// measureLatency finds the longest latency that the server's timeouts allow for. gRPC states its deadlines in each
// call. Otherwise they show only in whether an election succeeds on slow links.
func (u *Trial) measureLatency() {
	if u.found.Protocol == nil {
		return
	}
	deadline := u.decoder.ShortestDeadline()
	if limit := max(server.Rounded(deadline)/deadlineShare, minLatency); deadline > 0 && limit < slowLatency/2 {
		u.found.MaxLatency = limit
		u.detailf("RPC deadline: %v, so generated scenarios have at most %v of latency", server.Rounded(deadline), limit)
	}
	if u.file.StartupNodes() < 3 {
		return
	}
	var works, fails time.Duration
	if deadline == 0 && u.found.Timing.Fixed() {
		works, fails = u.searchLatency()
	}
	// Faster links and a longer warm-up would also hide timeouts that are not random, so that cause is tested first.
	suspect := fails > 0 || u.consensus.splits >= capability.RepeatedSplits
	switch {
	case suspect && u.votesKeepSplitting():
		if fails > 0 && 2*u.found.SplitLatency < slowLatency/2 {
			u.found.MaxLatency = 2 * u.found.SplitLatency
		}
	case fails > 0 && works > 0: // if no latency works, the scenarios report that
		u.found.MaxLatency = server.Rounded(works / 2)
		u.found.Notef("elections fail with %v of latency and succeed with %v, so generated scenarios have at most %v",
			server.Rounded(fails), server.Rounded(works), u.found.MaxLatency)
	}
}

// searchLatency lowers the latency until a failover works. It returns that latency and the previous one, or 0 for each
// that does not exist.
func (u *Trial) searchLatency() (works, fails time.Duration) {
	for latency := slowLatency; latency >= 2*minLatency; latency /= 3 {
		elected, ok := u.electsWith(latency)
		if elected {
			return latency, fails
		}
		if !ok {
			break
		}
		fails = latency
	}
	return 0, fails
}

// votesKeepSplitting reports whether a failover has repeated split votes on links that are fast enough for the election
// timeout. If so, it records the latency, with which the rule random-timeouts repeats that failover.
func (u *Trial) votesKeepSplitting() bool {
	latency := server.Rounded(cmp.Or(u.found.Timing.ElectionMin, u.options.Timeouts.ElectionMin) / fastShare)
	latency = min(latency, cmp.Or(u.found.MaxLatency, slowLatency))
	for range controlFailovers {
		before := u.consensus.splits
		_, ok := u.electsWith(latency)
		if splits := u.consensus.splits - before; splits >= capability.RepeatedSplits {
			u.found.SplitLatency = latency
			u.found.Notef("warning: in the start-up check, %d votes split with at most %v of latency; "+
				"run rules/random-timeouts to repeat that", splits, latency)
			return true
		}
		if !ok {
			break
		}
	}
	return false
}

// electsWith isolates the leader on links of a given latency, and reports whether another node takes over. ok is false
// if the cluster was not working beforehand.
func (u *Trial) electsWith(latency time.Duration) (elected, ok bool) {
	w, begun := &u.stopwatch, u.world.Now()
	if !u.await(func() bool { return w.followed(max(begun, w.lastCampaign)) }) {
		return false, false
	}
	old, usual := w.leader, u.world.Link(1, 2)
	u.setLinks(sim.Link{Latency: sim.Range{Min: latency, Max: latency}})
	cut := u.world.Partition([][]raftdef.NodeID{{old}})
	u.consensus.isolated = old
	timeout := cmp.Or(u.found.Timing.ElectionMax, u.options.Timeouts.ElectionMax)
	u.Within(probeRounds*timeout, func() bool { return w.leader != old })
	u.consensus.isolated = raftdef.None
	u.world.Undo(cut)
	u.setLinks(usual)
	return w.leader != old, !u.world.Stopped()
}

func (u *Trial) setLinks(link sim.Link) {
	for from := raftdef.NodeID(1); from <= u.stopwatch.nodes; from++ {
		for to := raftdef.NodeID(1); to <= u.stopwatch.nodes; to++ {
			if from != to {
				u.world.SetLink(from, to, link)
			}
		}
	}
}

// noteInstability measures the part of the start that follows the first leader of all nodes, if its successors do not
// last. Scenarios that waited for that part would hide it from cases/election.
func (u *Trial) noteInstability(now time.Duration) {
	switch {
	case u.servedAt > 0 || !u.stopwatch.followed(0):
	case u.followedAt == 0:
		u.followedAt, u.earlyLeaders = now, u.consensus.leaders
	case u.consensus.leaders-u.earlyLeaders >= unstableLeaders:
		u.found.Unstable = now - u.followedAt
	}
}
